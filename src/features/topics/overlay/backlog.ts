/** The events that a link has still to send, as positions in the logs of their publishers. */
import type { OriginLog } from '../origins/origin-log.ts';
import type { PublishedEvent } from '../events/published-event.ts';
import type { SeqRange } from '../events/publisher-event-log.ts';

interface Position {
  readonly origin: OriginLog;
  /** Ascending. There is only one, unless events arrived out of order or packets were lost. */
  readonly ranges: { from: number; to: number }[];
  /** The last event that is sent for a second time. */
  lostTo: number;
  events: number;
  bytes: number;
  /** Events with a key since the last count. Each may have replaced an unsent one. */
  keyed: number;
}

export class Backlog {
  /** Number and size of the events. At most an eighth of them are superseded. */
  events = 0;
  bytes = 0;
  /** In the order in which publishers get their turn. */
  readonly #positions = new Map<OriginLog, Position>();

  get isEmpty(): boolean {
    return this.#positions.size === 0;
  }

  /** The position that is sent next. */
  get head(): Readonly<Position> | undefined {
    return this.#positions.values().next().value;
  }

  /** The first unsent event of a publisher, or Infinity. */
  firstOf(origin: OriginLog): number {
    return this.#positions.get(origin)?.ranges[0]!.from ?? Infinity;
  }

  /** Adds an item of the log, or a part of it. */
  add(origin: OriginLog, item: PublishedEvent, part = item, wasLost = false): void {
    const range = { from: Math.max(part.seq, origin.log.first), to: part.last };
    let position = this.#positions.get(origin);
    if (position === undefined) {
      position = { origin, ranges: [range], lostTo: 0, events: 0, bytes: 0, keyed: 0 };
      this.#positions.set(origin, position);
    } else if (!addRange(position.ranges, range)) return;
    if (wasLost) position.lostTo = Math.max(position.lostTo, part.last);
    this.#count(position, item, range.to - range.from + 1);
    if (item.key !== '' && ++position.keyed > position.events / 8) this.#recount(position);
  }

  /** Moves a position to after the event `last`, which is in this item of the log. */
  advance(origin: OriginLog, item: PublishedEvent, last: number): void {
    const position = this.#positions.get(origin)!;
    const range = position.ranges[0]!;
    this.#count(position, item, range.from - last - 1);
    range.from = last + 1;
    if (range.from > range.to) position.ranges.shift();
    if (position.ranges.length === 0) this.remove(origin);
  }

  /** Lets the other publishers go first. */
  endTurn(origin: OriginLog): void {
    const position = this.#positions.get(origin);
    if (position === undefined) return;
    this.#positions.delete(origin);
    this.#positions.set(origin, position);
  }

  remove(origin: OriginLog): void {
    this.#uncount(this.#positions.get(origin)!);
    this.#positions.delete(origin);
  }

  /** Adds some events of an item to the totals, or with a negative number subtracts them. */
  #count(position: Position, item: PublishedEvent, events: number): void {
    if (item.form === 'skipped') return;
    const bytes = Math.trunc((item.bytes * events) / (item.last - item.seq + 1));
    position.events += events;
    position.bytes += bytes;
    this.events += events;
    this.bytes += bytes;
  }

  #uncount(position: Position): void {
    this.events -= position.events;
    this.bytes -= position.bytes;
    position.events = 0;
    position.bytes = 0;
  }

  #recount(position: Position): void {
    this.#uncount(position);
    position.keyed = 0;
    for (const { from, to } of position.ranges) {
      for (const item of position.origin.log.peek(from, to))
        this.#count(position, item, Math.min(to, item.last) - Math.max(from, item.seq) + 1);
    }
  }
}

/** Merges some numbers into ascending ranges. Returns false if one has them already. */
function addRange(ranges: Position['ranges'], { from: seq, to: last }: SeqRange): boolean {
  let end = ranges.length;
  while (end > 0 && ranges[end - 1]!.from > last + 1) end--;
  const merged = { from: seq, to: last };
  let start = end;
  for (; start > 0 && ranges[start - 1]!.to >= seq - 1; start--) {
    const { from, to } = ranges[start - 1]!;
    if (from <= seq && to >= last) return false;
    merged.from = Math.min(merged.from, from);
    merged.to = Math.max(merged.to, to);
  }
  ranges.splice(start, end - start, merged);
  return true;
}
