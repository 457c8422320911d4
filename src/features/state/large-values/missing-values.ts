import { contentKey } from '../entries/content.ts';
import type { ContentReference, Peer } from '../../../core/index.ts';
import { partitionPoint } from '../../../core/partition-point.ts';

export interface MissingValue {
  readonly reference: ContentReference;
  /** Members that probably have the value. */
  readonly holders: Set<Peer>;
  readonly sinceMs: number;
  /** Members that have reported to have nothing of it. Empty after any other reply. */
  readonly lackedBy: Set<Peer>;
  lastFetchMs: number;
  /** True if there is no room for it, which has been reported. */
  isRefused: boolean;
}

interface QueuedValue extends MissingValue {
  /** Number of values that were added before. */
  readonly number: number;
}

/**
 * Referenced values that are not in memory, with a queue of those to fetch. The queue stays sorted,
 * because a node can miss tens of thousands of values.
 */
export class MissingValues {
  readonly #byKey = new Map<string, QueuedValue>();
  readonly #queue: QueuedValue[] = [];
  #added = 0;

  get size(): number {
    return this.#byKey.size;
  }

  /** Values without a fetch: least recently tried ones first, then the smallest. */
  get queue(): readonly MissingValue[] {
    return this.#queue;
  }

  get(reference: ContentReference): MissingValue | undefined {
    return this.#byKey.get(contentKey(reference));
  }

  all(): Iterable<MissingValue> {
    return this.#byKey.values();
  }

  /** @param lastFetchMs that of an earlier value of its key, so that busy keys take turns */
  add(reference: ContentReference, nowMs: number, lastFetchMs = -Infinity): MissingValue {
    const value: QueuedValue = {
      reference,
      holders: new Set(),
      sinceMs: nowMs,
      lackedBy: new Set(),
      lastFetchMs,
      isRefused: false,
      number: this.#added++,
    };
    this.#byKey.set(contentKey(reference), value);
    this.#queue.splice(this.#indexOf(value), 0, value);
    return value;
  }

  /** Returns false if the value was not missing. */
  delete(reference: ContentReference): boolean {
    this.#dequeue(reference);
    return this.#byKey.delete(contentKey(reference));
  }

  /** Takes a value out of the queue. */
  startFetch(reference: ContentReference, nowMs: number): void {
    const value = this.#dequeue(reference);
    if (value !== undefined) value.lastFetchMs = nowMs;
  }

  /** Returns a value to the queue if it is still missing. */
  endFetch(reference: ContentReference): void {
    const value = this.#byKey.get(contentKey(reference));
    if (value !== undefined) this.#queue.splice(this.#indexOf(value), 0, value);
  }

  #dequeue(reference: ContentReference): QueuedValue | undefined {
    const value = this.#byKey.get(contentKey(reference));
    if (value === undefined) return undefined;
    const index = this.#indexOf(value);
    if (this.#queue[index] === value) this.#queue.splice(index, 1);
    return value;
  }

  /** Place of a value in the queue, by binary search. */
  #indexOf(value: QueuedValue): number {
    return partitionPoint(this.#queue, (queued) => isBefore(queued, value));
  }
}

function isBefore(a: QueuedValue, b: QueuedValue): boolean {
  if (a.lastFetchMs !== b.lastFetchMs) return a.lastFetchMs < b.lastFetchMs;
  if (a.reference.length !== b.reference.length) return a.reference.length < b.reference.length;
  return a.number < b.number;
}
