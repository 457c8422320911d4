/** Recognizes the key patterns that programs know from Redis. */
import { UsageError } from '../../core/index.ts';
import type { NodeHandle } from '../../membership/api/node-handle.ts';

/** True if a `*` ends the name or starts one of its segments, unlike in `SELECT * FROM users`. */
export function isPattern(name: string): boolean {
  return /(^|[./:])\*|\*$/.test(name);
}

/**
 * True if a pattern matches a name other than itself. A real key may contain a `*`, so only this
 * proves that a delete which found nothing was a mistake.
 */
export function matchesAny(pattern: string, names: Iterable<string>): boolean {
  for (const name of names) if (name !== pattern && matchesPattern(name, pattern)) return true;
  return false;
}

export function patternError(what: string, advice: string): UsageError {
  return new UsageError('KEY_UNUSABLE', `${what}: * is not a wildcard here: ${advice}`);
}

/** True if the name has all parts of the pattern, in order, with anything in place of each `*`. */
function matchesPattern(name: string, pattern: string): boolean {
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
