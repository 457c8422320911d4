/** The invalidations of this node that wait for confirmations, in the order of their numbers. */
import { Fifo } from '../../core/limits/fifo.ts';
import {
  labelOf,
  LASTING_MS,
  type MissingProcess,
} from '../../membership/members/missing-process.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { ANSWER_MS_MAX } from './misses.ts';

interface Pending {
  readonly id: number;
  readonly origin: number;
  readonly seq: number;
  readonly contacts: readonly Contact[];
  /** The processes that were missing when it was sent. */
  readonly missing: readonly MissingProcess[];
  readonly sentMs: number;
  found: boolean;
}

export class Writes {
  readonly #pending = new Fifo<Pending>();

  get size(): number {
    return this.#pending.length;
  }

  add(pending: Pending): void {
    this.#pending.push(pending);
  }

  noteFound(seq: number): void {
    const pending = this.#pending.at(seq - (this.#pending.head?.seq ?? 0));
    if (pending?.seq === seq) pending.found = true;
  }

  /**
   * Ends those for which no further confirmation can be expected.
   *
   * @param present the contacts and missing processes of this moment
   */
  check(env: CacheEnv, present: Pick<Pending, 'contacts' | 'missing'>): void {
    while (this.#pending.length > 0) {
      const { id, origin, seq, contacts, missing, sentMs, found } = this.#pending.head!;
      const confirmed: string[] = [];
      const silent: string[] = [];
      const absent = new Set(missing.map(labelOf));
      for (const { isGivenUp, joinedMs, name, state, vector } of contacts) {
        if (vector.seqOf(origin) >= seq) confirmed.push(name);
        else if (state === 'responsive' && env.now < sentMs + ANSWER_MS_MAX) return;
        // A process is busy while it starts, which is no reason for a warning.
        else if (state === 'silent' && sentMs < joinedMs + LASTING_MS) absent.add(name);
        else if (state !== 'gone' || isGivenUp) silent.push(name);
      }
      // A process that has come since may have copied the old value from a member.
      for (const one of present.missing) absent.add(labelOf(one));
      for (const { name, vector } of present.contacts)
        if (vector.seqOf(origin) < seq) absent.add(name);
      this.#pending.shift();
      for (const name of confirmed) absent.delete(name);
      const unconfirmed = [...new Set([...silent, ...absent])];
      env.emit({ type: 'cache-written', id, confirmed, unconfirmed, found, silent });
    }
  }
}
