/**
 * `onePerKey` at an instance. A caller has only one open call per key, so those that wait here are
 * from different callers, or follow one that was given up while its handler runs on.
 */
import type { Entrant } from '../../kit/gate.ts';
import type { Host } from './hosts.ts';
import { KeyLines } from './key-lines.ts';

export class KeyTurns {
  /** Calls that wait for an earlier one with their key, with their arrival times. */
  readonly behind: Map<Entrant, number> = new Map();
  readonly #host: Host;
  readonly #lines = new KeyLines<Entrant>();
  /** Calls that have been behind and haven't started, with functions that cancel their refusal. */
  readonly #unstarted = new Map<Entrant, () => void>();

  constructor(host: Host) {
    this.#host = host;
  }

  /**
   * Returns false if the call must wait. It's then refused `marginMs` before its deadline, so that
   * its caller learns the cause, and that no handler ran.
   */
  admit(entrant: Entrant, key: string, marginMs: number): boolean {
    if (this.#lines.join(key, entrant)) return true;
    const now = this.#host.now();
    const refuse = (): void => entrant.refuse({ message: BEHIND, retryAfterMs: 2 * marginMs });
    const waitMs = Math.max(0, entrant.deadlineMs - marginMs - now);
    this.#unstarted.set(entrant, this.#host.after(waitMs, refuse));
    this.behind.set(entrant, now);
    return false;
  }

  /** Sends the waiting calls back to their callers, the last one first, so that none moves up. */
  refuseAll(): void {
    for (const entrant of [...this.#unstarted.keys()].reverse()) entrant.refuse();
  }

  handleStart(entrant: Entrant): void {
    this.#unstarted.get(entrant)?.();
    this.#unstarted.delete(entrant);
  }

  /** Returns the call that may go on now, and its arrival time. */
  remove(entrant: Entrant, key: string): readonly [Entrant, number] | undefined {
    this.handleStart(entrant);
    this.behind.delete(entrant);
    const next = this.#lines.leave(key, entrant);
    if (next === undefined) return undefined;
    const sinceMs = this.behind.get(next)!;
    this.behind.delete(next);
    return [next, sinceMs];
  }
}

const BEHIND = 'an earlier call with its key was still running';
