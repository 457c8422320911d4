/** When the events of one publisher existed at the latest, by the steady clock of this node. */

/** The events up to `seq` were published at `atMs` or before. */
export interface TimeMark {
  seq: number;
  readonly atMs: number;
  /** True if it also stands for earlier marks, which were dropped. */
  isMerged: boolean;
}

export class EventTimeline {
  /** Numbers and times both ascend. */
  #marks: TimeMark[] = [];

  /** Notes that the events up to `seq` existed at a time. */
  add(seq: number, timeMs: number): void {
    const marks = this.#marks;
    const atMs = Math.ceil(timeMs);
    const newest = marks.at(-1) ?? NO_EVENTS;
    if (atMs < newest.atMs) return this.#insert({ seq, atMs, isMerged: false });
    if (seq <= newest.seq) return;
    if (atMs === newest.atMs && marks.length > 0) newest.seq = seq;
    else if (marks.push({ seq, atMs, isMerged: false }) > MARKS_MAX) this.#thin(atMs);
  }

  /** The last event that is known to have existed at a time, or 0. */
  lastAt(timeMs: number): number {
    return this.#marks.findLast(({ atMs }) => atMs <= timeMs)?.seq ?? 0;
  }

  /** The last event that may have existed at a time, where the marks of that time were dropped. */
  unsureAt(timeMs: number): number {
    const index = this.#marks.findIndex(({ atMs }) => atMs > timeMs);
    const [before = NO_EVENTS, after] = [this.#marks[index - 1], this.#marks[index]];
    return after?.isMerged === true && timeMs - before.atMs > PRECISION_MS ? after.seq : 0;
  }

  /** The earliest time at which an event is known to have existed. */
  timeOf(seq: number): number {
    return seq === 0 ? -Infinity : (this.#marks.find((mark) => mark.seq >= seq)?.atMs ?? Infinity);
  }

  #insert(mark: TimeMark): void {
    if (this.lastAt(mark.atMs) >= mark.seq) return;
    const earlier = this.#marks.filter(({ atMs }) => atMs < mark.atMs);
    this.#marks = [...earlier, mark, ...this.#marks.filter(({ seq }) => seq > mark.seq)];
  }

  /** Drops marks whose neighbours are close together for their age. */
  #thin(now: number): void {
    const kept: TimeMark[] = [];
    for (const [i, mark] of this.#marks.entries()) {
      const [before, after] = [kept.at(-1), this.#marks[i + 1]];
      if (before && after && after.atMs - before.atMs < (now - after.atMs) * AGE_SHARE) {
        after.isMerged = true;
      } else kept.push(mark);
    }
    this.#marks = kept;
  }
}

const NO_EVENTS: TimeMark = { seq: 0, atMs: -Infinity, isMerged: false };
/** About 100 kB. With `AGE_SHARE`, thinning leaves at most 1,400 marks for a year. */
const MARKS_MAX = 2048;
const AGE_SHARE = 1 / 32;
/** Less than Node.js takes to start, so no event from before the process passes as new. */
const PRECISION_MS = 25;
