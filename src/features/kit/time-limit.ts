/**
 * The deadline of one call to a service. It's the first of up to three, and two of them move:
 *
 * | limit    | ends                                | moves when                       |
 * | -------- | ----------------------------------- | -------------------------------- |
 * | `total`  | `timeoutMs` after the start         | never                            |
 * | `idle`   | `idleMs` after the last item        | the caller reads an item         |
 * | `parent` | just after the job that made it     | that job's caller reads an item  |
 *
 * It counts items that are read, not those that arrive, so that a dead reader frees its slot.
 */
import { GRACE_MS, type Job } from './job.ts';

export class TimeLimit {
  readonly startMs: number;
  /** These two are Infinity if the call has no such limit. */
  readonly timeoutMs: number;
  readonly idleMs: number;
  /** Set if a handler makes the call with its signal. */
  readonly parent: Job | undefined;
  /** True from the read of an item until the loop asks for the next one. */
  isReaderBusy = false;
  #idleEndMs: number;
  #onRenewal: (() => void) | undefined;

  constructor(now: number, timeoutMs: number, idleMs: number, parent: Job | undefined) {
    this.startMs = now;
    this.timeoutMs = timeoutMs;
    this.idleMs = idleMs;
    this.parent = parent;
    this.#idleEndMs = now + idleMs;
  }

  get deadlineMs(): number {
    return Math.min(this.startMs + this.timeoutMs, this.#idleEndMs, this.#parentEndMs);
  }

  /** The limit that ends first. */
  get type(): 'total' | 'idle' | 'parent' {
    const { deadlineMs } = this;
    if (deadlineMs === this.startMs + this.timeoutMs) return 'total';
    return deadlineMs === this.#idleEndMs ? 'idle' : 'parent';
  }

  noteRead(now: number): void {
    this.isReaderBusy = true;
    if (this.#renewIdle(now)) this.#onRenewal?.();
  }

  /** Calls `onRenewal` whenever the deadline may have moved. Returns a function that ends this. */
  follow(onRenewal: () => void): () => void {
    const follower = (now: number): void => {
      // A relay reads nothing while its own reader works through a full window.
      if (this.isReaderBusy) this.#renewIdle(now);
      onRenewal();
    };
    this.#onRenewal = onRenewal;
    if (this.parent !== undefined) (this.parent.followers ??= new Set()).add(follower);
    return () => {
      this.#onRenewal = undefined;
      this.parent?.followers!.delete(follower);
    };
  }

  get #parentEndMs(): number {
    return this.parent === undefined ? Infinity : this.parent.deadlineMs + GRACE_MS;
  }

  /** Renews in steps, so that most items cause no message. Returns false if it needn't yet. */
  #renewIdle(now: number): boolean {
    if (now + this.idleMs <= this.#idleEndMs) return false;
    this.#idleEndMs = now + this.idleMs + Math.min(STEP_MS_MAX, STEP_SHARE * this.idleMs);
    return true;
  }
}

/** A stalled stream may end this much later than `idleMs` says. */
const STEP_SHARE = 0.1;
export const STEP_MS_MAX = 1000;
