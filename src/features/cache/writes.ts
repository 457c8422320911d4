/** The invalidations of this node that wait for confirmations. */
import { Fifo } from '../../core/limits/fifo.ts';
import { labelOf, LASTING_MS, type MissingProcess } from '../../membership/list/missing-process.ts';
import type { Contact } from './contacts.ts';
import type { CacheEnv, CallEnded } from './env.ts';
import type { Ack } from './messages.ts';
import { LOST_REPLY_MS } from './misses.ts';
import { lacksCache } from './opening.ts';

export interface Pending {
  readonly id: number;
  readonly cache: string;
  readonly origin: number;
  readonly seq: number;
  readonly contacts: readonly Contact[];
  /** The processes that were missing when it was sent. */
  readonly missing: readonly MissingProcess[];
  readonly sentMs: number;
  found: boolean;
  /** True if its name matches an entry of some member as a pattern. */
  matched: boolean;
}

/** The contacts and missing processes of this moment. */
export type Present = Pick<Pending, 'contacts' | 'missing'>;

export class Writes {
  /** In the order of their numbers. Each cache has a queue, because its members differ. */
  readonly #byCache = new Map<string, Fifo<Pending>>();
  readonly #bySeq = new Map<number, Pending>();

  get isEmpty(): boolean {
    return this.#byCache.size === 0;
  }

  add(pending: Pending): void {
    const queue = this.#byCache.get(pending.cache) ?? new Fifo<Pending>();
    queue.push(pending);
    this.#byCache.set(pending.cache, queue);
    this.#bySeq.set(pending.seq, pending);
  }

  handleAck({ foundSeq, matchedSeq }: Ack): void {
    const pending = this.#bySeq.get(matchedSeq ?? foundSeq);
    if (pending !== undefined) pending[matchedSeq === undefined ? 'found' : 'matched'] = true;
  }

  /**
   * Ends those for which no further confirmation can be expected.
   *
   * @param reliesOnLists true if members without the cache need not confirm
   */
  check(env: CacheEnv, present: Present, reliesOnLists: boolean): void {
    for (const [cache, queue] of this.#byCache) {
      while (queue.length > 0) {
        const result = resultOf(queue.head!, present, reliesOnLists, env.now);
        if (result === undefined) break;
        this.#bySeq.delete(queue.shift()!.seq);
        env.emit(result);
      }
      if (queue.length === 0) this.#byCache.delete(cache);
    }
  }
}

/** Undefined while a confirmation can be expected. */
function resultOf(
  pending: Pending,
  present: Present,
  reliesOnLists: boolean,
  now: number,
): CallEnded | undefined {
  const { id, cache, origin, seq, contacts, missing, sentMs, found, matched } = pending;
  const confirmed: string[] = [];
  const silent: string[] = [];
  const absent = new Set(missing.map(labelOf));
  for (const contact of contacts) {
    const { isGivenUp, joinedMs, name, state, vector } = contact;
    const isSpared = reliesOnLists && state !== 'gone' && lacksCache(contact, cache, now);
    if (vector.seqOf(origin) >= seq || isSpared) confirmed.push(name);
    else if (state === 'responsive' && now < sentMs + LOST_REPLY_MS) return undefined;
    // A process is busy while it starts, which is no reason for a warning.
    else if (state === 'silent' && sentMs < joinedMs + LASTING_MS) absent.add(name);
    else if (state !== 'gone' || isGivenUp) silent.push(name);
  }
  // A process that has come since may have copied the old value from a member.
  for (const one of present.missing) absent.add(labelOf(one));
  for (const { name, vector } of present.contacts) if (vector.seqOf(origin) < seq) absent.add(name);
  for (const name of confirmed) absent.delete(name);
  const unconfirmed = [...new Set([...silent, ...absent])];
  // One that has not confirmed learns of the invalidation only from those that have applied it.
  if (reliesOnLists && unconfirmed.length > 0) return resultOf(pending, present, false, now);
  return { type: 'cache-written', id, confirmed, unconfirmed, found, matched, silent };
}
