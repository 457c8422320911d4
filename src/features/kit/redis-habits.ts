/** Warnings about calls that mean more in Redis, and would do less here without any sign. */
import type { NodeHandle } from '../../membership/api/node-handle.ts';

type Node = Pick<NodeHandle, 'warnOfUse'>;

export function warnOfWildcard(node: Node, what: string, name: unknown, advice: string): void {
  if (typeof name === 'string' && /(^|[./:])\*|\*$/.test(name))
    node.warnOfUse(`${what}: * is not a wildcard here: ${advice}`);
}

export function warnOfPrefix(node: Node, what: string, prefix: unknown): void {
  warnOfWildcard(node, what, prefix, 'pass just the key prefix');
}

/** The `forEach` of a Set passes each key twice. */
export function warnOfSecondKey(node: Node, what: string, key: string, second: unknown): void {
  if (typeof second === 'string' && second !== key)
    node.warnOfUse(`${what}: only the first key is deleted: delete each key separately`);
}
