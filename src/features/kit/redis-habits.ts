/** Recognizes the key patterns that programs know from Redis. */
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
