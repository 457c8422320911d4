/**
 * Notices a program that reads a key of the map and then writes it, all under a lock. That is safe
 * with Redis. Here, the lock can reach its next holder before the write does.
 */
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import { ADAPTER_PREFIX } from '../../../membership/trust/rights.ts';

/** Returns the call of `lock` inside whose function the present code runs. */
export type EnclosingLock = () => object | undefined;

export class LockedReads {
  readonly #node: NodeHandle;
  readonly #enclosing: EnclosingLock;
  readonly #keys = new WeakMap<object, Set<string>>();
  #hasWarned = false;

  constructor(node: NodeHandle, enclosing: EnclosingLock) {
    this.#node = node;
    this.#enclosing = enclosing;
  }

  add(key: string): void {
    const lock = this.#enclosing();
    // An adapter may run inside a lock of the program, but does not count on it.
    if (lock === undefined || key.startsWith(ADAPTER_PREFIX)) return;
    const keys = this.#keys.get(lock) ?? new Set();
    if (keys.size < KEYS_MAX) this.#keys.set(lock, keys.add(key));
  }

  checkWrite(what: string, key: string): void {
    const lock = this.#enclosing();
    if (lock === undefined || this.#hasWarned || !this.#keys.get(lock)?.has(key)) return;
    this.#hasWarned = true;
    this.#node.warn(
      `${what}: a lock does not protect the key ${JSON.stringify(key)}, because the next holder ` +
        'can still read its old value: keep it in your database, or count with `cluster.state`',
    );
  }
}

/** A lock can be held for days. */
const KEYS_MAX = 1024;
