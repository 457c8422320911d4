import { kindOf, publicText } from '../public-text.ts';
import { FAILURES_MIN } from './breaker.ts';
import type { SlotFigures } from './report.ts';

type End = 'returned' | 'failed' | 'cancelled';
type Figures = Pick<
  SlotFigures,
  'recent' | 'failed' | 'cancelled' | 'isFailing' | 'medianMs' | 'lastError'
>;

/** The outcomes of an instance's latest calls, for operators. The scheduler doesn't use them. */
export class RecentCalls {
  /** Oldest first. */
  readonly #calls: { readonly endMs: number; readonly ms: number; readonly end: End }[] = [];
  #lastFailure:
    | { readonly error: unknown; readonly kind: string; readonly atMs: number }
    | undefined;

  add(
    startMs: number,
    now: number,
    failure?: { readonly threw: unknown; readonly kind?: string },
  ): void {
    this.#push(startMs, now, failure === undefined ? 'returned' : 'failed');
    if (failure === undefined) return;
    const { kind = kindOf(failure.threw), threw } = failure;
    this.#lastFailure = { error: threw, kind, atMs: now };
  }

  /** In a backlog, a healthy handler can start too late, so the error says how long it ran. */
  addTimeout(startMs: number, now: number): void {
    const threw = `the call timed out after running for ${Math.round(now - startMs)} ms`;
    this.add(startMs, now, { threw, kind: threw });
  }

  addCancel(startMs: number, now: number): void {
    this.#push(startMs, now, 'cancelled');
  }

  figures(now: number): Figures {
    const calls = this.#calls.filter(({ endMs }) => now - endMs < RECENT_MS);
    // A cancel says nothing about the handler.
    const ends = calls.map(({ end }) => end).filter((end) => end !== 'cancelled');
    const failed = ends.filter((end) => end === 'failed').length;
    const hasRecovered = !ends.slice(-RECOVERY_CALLS).includes('failed');
    const { atMs = -Infinity, error, kind = '' } = this.#lastFailure ?? {};
    const agoMs = Math.round(now - atMs);
    return {
      recent: calls.length,
      failed,
      cancelled: calls.length - ends.length,
      isFailing: failed >= Math.max(FAILURES_MIN, ends.length / 2) && !hasRecovered,
      medianMs: Math.round(calls.sort((a, b) => a.ms - b.ms)[calls.length >> 1]?.ms ?? 0),
      ...(agoMs < RECENT_MS && {
        lastError: { text: publicText(error) || NO_MESSAGE, kind, agoMs },
      }),
    };
  }

  #push(startMs: number, now: number, end: End): void {
    if (this.#calls.length === CALLS_MAX) this.#calls.shift();
    this.#calls.push({ endMs: now, ms: now - startMs, end });
  }
}

/** Enough to tell a broken handler from some bad input. */
const CALLS_MAX = 20;
/** So many successes in a row are rare while most calls fail. */
const RECOVERY_CALLS = 5;
/** Covers several calls of a skill that is used once a minute. */
const RECENT_MS = 300_000;
const NO_MESSAGE = 'the handler threw';
