import { partitionPoint } from '../../../core/partition-point.ts';

/**
 * The events of one publisher at one node: delivered in order and once, and kept for other nodes.
 *
 * Sequence numbers start at 1. `next` is the first event that is not delivered. Events ahead of it
 * wait, at most {@link AHEAD_MAX} numbers ahead. Delivered events are kept up to a limit of number
 * and bytes. If an event cannot be fetched any more, its number is skipped.
 *
 * A placeholder takes the place of events that newer ones have replaced. One placeholder covers any
 * number of consecutive events. Like a pack of events, it counts as one item.
 */
export interface LogItem {
  readonly seq: number;
  /** Equal to `seq`, except for an item of several events. */
  readonly last: number;
  readonly bytes: number;
}

export interface SeqRange {
  readonly from: number;
  readonly to: number;
}

export class PublisherEventLog<E extends LogItem> {
  /** By sequence number, without overlap. */
  readonly #items: E[] = [];
  readonly #placeholders: PlaceholderFactory<E>;
  readonly #limits: LogLimits;
  readonly #total: { bytes: number };
  #store: ItemStore<E> | undefined;
  #first = 1;
  #next = 1;
  /** Number and size of delivered items, without placeholders. */
  #count = 0;
  #deliveredBytes = 0;
  #bytes = 0;
  /** The last event that was offered to the store. */
  #keptTo = 0;

  /** @param total size of several logs together, kept up to date by all of them */
  constructor(
    placeholders: PlaceholderFactory<E>,
    limits: LogLimits = LOG_LIMITS,
    total: { bytes: number } = { bytes: 0 },
  ) {
    this.#placeholders = placeholders;
    this.#limits = limits;
    this.#total = total;
  }

  /** The next event to deliver. */
  get next(): number {
    return this.#next;
  }

  /** All events from here to `next` are stored. Equal to `next` if there are none. */
  get first(): number {
    return this.#first;
  }

  /** The highest stored event, or 0. */
  get highest(): number {
    return this.#items[this.#items.length - 1]?.last ?? 0;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Estimated memory of all items. */
  get memory(): number {
    return this.#bytes + this.#items.length * ITEM_BYTES;
  }

  /** Size of the undelivered events, and of placeholders. */
  get waitingBytes(): number {
    return this.#bytes - this.#deliveredBytes;
  }

  /** Number of stored items. A placeholder counts once. */
  get size(): number {
    return this.#items.length;
  }

  /** Stored items, newest first. Their bodies are valid until the log changes. */
  *newest(): Generator<E> {
    for (let i = this.#items.length - 1; i >= 0; i--) yield this.#items[i]!;
  }

  /** The body is valid until the log changes. */
  get(seq: number): E | undefined {
    const item = this.#items[this.#indexOf(seq)];
    return item !== undefined && item.seq <= seq ? item : undefined;
  }

  /** All stored items that overlap a range, in order. Bodies are valid until the log changes. */
  *peek(from: number, to: number): Generator<E> {
    for (let i = this.#indexOf(from); i < this.#items.length; i++) {
      const item = this.#items[i]!;
      if (item.seq > to) return;
      yield item;
    }
  }

  /** Returns a stored item with a body that stays valid. */
  lasting(item: E): E {
    return this.#store?.read(item) ?? item;
  }

  /** `far`: the event is too far ahead of the next one, and is not stored. */
  add(event: E, aheadMax = AHEAD_MAX): 'new' | 'known' | 'far' {
    const { last, seq } = event;
    if (last < this.#next) return 'known';
    if (seq === this.#next && this.highest < seq && !this.#placeholders.isPlaceholder(event)) {
      this.#items.push(event); // The usual case.
      this.#addBytes(event.bytes);
      return 'new';
    }
    if (seq - this.#next >= aheadMax && seq - this.#contiguousEnd >= aheadMax) return 'far';
    const ahead = seq > this.#next;
    const { bytesMax } = this.#limits;
    const room = bytesMax + Math.max(bytesMax, this.#deliveredBytes) - this.#bytes;
    if (ahead && event.bytes > room) return 'far';
    if (seq - this.#next >= AHEAD_MAX && this.size - this.#count >= 2 * AHEAD_MAX) return 'far';
    if (last > seq) {
      const gaps = this.#gaps(Math.max(seq, this.#next), last);
      for (const { from, to } of gaps) this.#insert(this.#placeholders.slice(event, from, to));
      return gaps.length > 0 ? 'new' : 'known';
    }
    if (this.get(seq) !== undefined) return 'known';
    this.#insert(event);
    return 'new';
  }

  /** Returns the next event in order, if it is stored. */
  deliver(): E | undefined {
    const event = this.get(this.#next);
    if (event === undefined) return undefined;
    this.#next = event.last + 1;
    if (this.#placeholders.isPlaceholder(event)) return event;
    this.#count++;
    this.#deliveredBytes += event.bytes;
    return event;
  }

  /** Replaces a delivered event by a placeholder. */
  supersede(seq: number): void {
    const event = this.get(seq);
    if (event === undefined || seq >= this.#next || this.#placeholders.isPlaceholder(event)) return;
    this.#items.splice(this.#indexOf(seq), 1);
    this.#uncount(event);
    this.#insert(this.#placeholders.make(seq, seq));
  }

  /** Replaces the newest items, which must be delivered, by their packs. Returns these. */
  pack(from: number, toPacks: (items: readonly E[]) => E[]): E[] {
    const start = this.#indexOf(from);
    const items = this.#items.slice(start, this.#indexOf(this.#next));
    const packs = items.length > 1 ? toPacks(items) : items;
    if (packs.length === items.length) return items;
    this.#items.splice(start, items.length, ...packs);
    const bytes = sumOfBytes(packs) - sumOfBytes(items);
    this.#count += packs.length - items.length;
    this.#deliveredBytes += bytes;
    this.#addBytes(bytes);
    return packs;
  }

  /** Moves the delivered items below a number to a store, which must be the same each time. */
  keepBelow(end: number, store: ItemStore<E>): void {
    this.#store = store;
    const items = this.#items;
    const below = Math.min(end, this.#next);
    for (let i = this.#indexOf(this.#keptTo + 1); i < items.length && items[i]!.last < below; i++) {
      this.#keptTo = items[i]!.last;
      items[i] = store.keep(items[i]!);
    }
  }

  /** The first missing ranges up to `last`. */
  missing(last: number, rangesMax: number): SeqRange[] {
    const end = Math.min(last, this.#contiguousEnd + AHEAD_MAX - 1);
    return this.#gaps(this.#next, end, rangesMax);
  }

  /** Gives up missing events: delivery continues at `next`. Removes and returns all older ones. */
  skipTo(next: number): E[] {
    if (next <= this.#next) return [];
    const removed = this.#removeBelow(next);
    this.#first = next;
    this.#next = next;
    return removed;
  }

  /**
   * Removes and returns the oldest delivered events above the limits.
   *
   * @param neededFrom events from this one on stay, up to {@link NEEDED_BYTES_MAX}
   */
  trim(neededFrom = Infinity, bytesMax = this.#limits.bytesMax): E[] {
    const items = this.#items;
    // V8 moves all of a long array to remove its start, so a long log drops many items at once.
    const slack = items.length > 2 * AHEAD_MAX ? items.length >> 8 : 0;
    let count = 0;
    for (; count < items.length && items[count]!.last < this.#next; count++) {
      const oldest = items[count]!;
      const isOver =
        oldest.last < neededFrom
          ? this.#count > this.#limits.eventsMax || this.#bytes > bytesMax
          : this.#bytes + (this.#count + (count === 0 ? 0 : slack)) * ITEM_BYTES > NEEDED_BYTES_MAX;
      if (!isOver) break;
      this.#uncount(oldest);
      this.#first = oldest.last + 1;
    }
    return count === 1 ? [items.shift()!] : items.splice(0, count);
  }

  /** Removes and returns the oldest delivered items below a number, until this memory is free. */
  dropBelow(end: number, memory: number): E[] {
    const below = Math.min(end, this.#next);
    let count = 0;
    for (let left = memory; left > 0 && (this.#items[count]?.last ?? below) < below; count++) {
      const oldest = this.#items[count]!;
      left -= oldest.bytes + ITEM_BYTES;
      this.#uncount(oldest);
      this.#first = oldest.last + 1;
    }
    return this.#items.splice(0, count);
  }

  /** Takes over the items of a log that has delivered all, and ends just before `first`. */
  prepend(earlier: PublisherEventLog<E>): void {
    this.#items.unshift(...earlier.#items);
    this.#first = earlier.#first;
    this.#count += earlier.#count;
    this.#deliveredBytes += earlier.#deliveredBytes;
    this.#bytes += earlier.#bytes; // The total has them already.
  }

  /** Index of the item that contains a sequence number, or of the next one. */
  #indexOf(seq: number): number {
    const items = this.#items;
    const { length } = items;
    if (length > 0 && items[length - 1]!.last < seq) return length;
    if (length > 0 && items[length - 1]!.seq <= seq) return length - 1;
    return partitionPoint(items, ({ last }) => last < seq);
  }

  /** The first missing event. */
  get #contiguousEnd(): number {
    let end = this.#next;
    for (const { last, seq } of this.peek(end, Infinity)) {
      if (seq > end) break;
      end = last + 1;
    }
    return end;
  }

  #gaps(from: number, to: number, countMax = Infinity): SeqRange[] {
    const gaps: SeqRange[] = [];
    let next = from;
    for (const { last, seq } of this.peek(from, to)) {
      if (gaps.length >= countMax) return gaps;
      if (seq > next) gaps.push({ from: next, to: seq - 1 });
      next = last + 1;
    }
    if (next <= to && gaps.length < countMax) gaps.push({ from: next, to });
    return gaps;
  }

  /** Stores an item in a free range. Consecutive placeholders are merged. */
  #insert(event: E): void {
    const { isPlaceholder, make } = this.#placeholders;
    let index = this.#indexOf(event.seq);
    let item = event;
    let replaced = 0;
    for (const neighbour of [this.#items[index], this.#items[index - 1]]) {
      if (neighbour === undefined || !isPlaceholder(item) || !isPlaceholder(neighbour)) continue;
      const isAdjacent = neighbour.seq === item.last + 1 || neighbour.last === item.seq - 1;
      const seq = Math.min(neighbour.seq, item.seq);
      const last = Math.max(neighbour.last, item.last);
      if (!isAdjacent || last - seq >= PLACEHOLDER_SEQS_MAX) continue;
      item = make(seq, last);
      this.#addBytes(-neighbour.bytes);
      replaced++;
      if (neighbour.seq < event.seq) index--;
    }
    this.#addBytes(item.bytes);
    if (index === this.#items.length) this.#items.push(item);
    else this.#items.splice(index, replaced, item);
  }

  /** Removes and returns all items that start below a sequence number. */
  #removeBelow(next: number): E[] {
    const end = this.#items.findIndex(({ seq }) => seq >= next);
    const removed = this.#items.splice(0, end < 0 ? this.#items.length : end);
    for (const item of removed) this.#uncount(item);
    // The last one may reach beyond `next`.
    const item = removed.at(-1);
    if (item !== undefined && item.last >= next)
      this.#insert(this.#placeholders.slice(item, next, item.last));
    return removed;
  }

  #uncount(event: E): void {
    this.#store?.drop(event);
    this.#addBytes(-event.bytes);
    if (event.seq >= this.#next || this.#placeholders.isPlaceholder(event)) return;
    this.#count--;
    this.#deliveredBytes -= event.bytes;
  }

  #addBytes(bytes: number): void {
    this.#bytes += bytes;
    this.#total.bytes += bytes;
  }
}

function sumOfBytes(items: readonly LogItem[]): number {
  return items.reduce((sum, { bytes }) => sum + bytes, 0);
}

export interface PlaceholderFactory<E> {
  readonly isPlaceholder: (event: E) => boolean;
  /** Returns a part of an item of several events. */
  readonly slice: (event: E, seq: number, last: number) => E;
  readonly make: (seq: number, last: number) => E;
}

/** Memory for delivered items. */
export interface ItemStore<E> {
  /** Returns an equal item for the log. */
  keep(item: E): E;
  /** Returns an equal item that stays valid after `drop`. */
  read(item: E): E;
  drop(item: E): void;
}

export interface LogLimits {
  readonly eventsMax: number;
  readonly bytesMax: number;
}

/** Events that one placeholder can cover. Receivers reject larger ones. */
export const PLACEHOLDER_SEQS_MAX = 2 ** 20;
/** The documented limits for one publisher. At high rates most items are packs. */
export const LOG_LIMITS: LogLimits = { eventsMax: 4096, bytesMax: 8 * 1024 * 1024 };
/** Memory for events that a member may need: a minute of 1,000 small ones a second. */
export const NEEDED_BYTES_MAX = 32 * 2 ** 20;
/** Memory of an item besides its encoded size. */
const ITEM_BYTES = 256;
/** Equal to the events that are kept: an event further ahead would push out the missing ones. */
export const AHEAD_MAX = 4096;
/** For events in a channel, which may bring this many in a few seconds. */
export const BATCH_AHEAD_MAX = 2 ** 20;
