/** Recognizes calls that mean more in Redis: patterns, and several keys in one delete. */
import { badArgument, isObject } from '../../core/arguments.ts';
import type { NodeHandle } from '../../membership/api/node-handle.ts';

/** True if a `*` ends the name or starts one of its segments, unlike in `SELECT * FROM users`. */
export function isPattern(name: string): boolean {
  return /(^|[./:])\*|\*$/.test(name);
}

/** True if the name has all parts of the pattern, in order, with anything in place of each `*`. */
export function matchesPattern(name: string, pattern: string): boolean {
  // A regular expression could backtrack for a long time.
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop() ?? '';
  let end = first.length;
  for (const part of parts) {
    const start = name.indexOf(part, end);
    if (start < 0) return false;
    end = start + part.length;
  }
  return name.startsWith(first) && name.endsWith(last) && end + last.length <= name.length;
}

/** Drops a final `*`. Any other one may be user input or part of a key, so it can't be an error. */
export function literalPrefix(
  node: Pick<NodeHandle, 'warnOfUse'>,
  what: string,
  given: unknown,
): string {
  const prefix = String(given).replace(/\*$/, '');
  if (/(^|[./:])\*./.test(prefix))
    node.warnOfUse(`${what}: * is only a wildcard at the end of a prefix: filter the keys instead`);
  return prefix;
}

/** True for the arguments that `forEach` passes: an item, its index or key, and the collection. */
export function isFromForEach(given: ArrayLike<unknown>): boolean {
  return given.length === 3 && isObject(given[2]) && Symbol.iterator in given[2];
}

/** @throws UsageError BAD_OPTION if the arguments of a delete contain a second key */
export function checkOneKey(what: string, given: ArrayLike<unknown>): void {
  if (typeof given[1] === 'string' && !isFromForEach(given))
    throw badArgument(what, 'too many arguments: delete each key separately');
}
