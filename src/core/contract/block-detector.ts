import type { HostEvent } from './host.ts';

export type LoopBlocked = Required<Extract<HostEvent, { type: 'loop-blocked' }>>;

/** Decides from the delays of timers when a host, live or simulated, reports `loop-blocked`. */
export class BlockDetector {
  #notedMs = -Infinity;
  /** Delays that were too short for a report of their own. */
  #slow = { sinceMs: -Infinity, sumMs: 0, count: 0 };

  /** Call it when a wait that began at `dueMs` ends. Waits that overlap count once. */
  noteWait(now: number, dueMs: number): LoopBlocked | undefined {
    const startMs = Math.max(dueMs, this.#notedMs);
    const forMs = now - startMs;
    this.#notedMs = now;
    if (forMs > BLOCKED_MS) return { type: 'loop-blocked', forMs, count: 1 };
    if (forMs <= SLOW_MS) return undefined;
    if (startMs - this.#slow.sinceMs > SLOW_WINDOW_MS)
      this.#slow = { sinceMs: startMs, sumMs: 0, count: 0 };
    const slow = this.#slow;
    slow.sumMs += forMs;
    slow.count++;
    if (slow.sumMs < SLOW_WINDOW_MS / 2) return undefined;
    slow.sinceMs = -Infinity;
    return { type: 'loop-blocked', forMs: slow.sumMs, count: slow.count };
  }
}

/** A whole probe interval, so other members may suspect this node. */
export const BLOCKED_MS = 1_000;
/** Longer than most garbage collections, and than one period of a CPU quota. */
const SLOW_MS = 100;
/** Delays above {@link SLOW_MS} count as a block if they fill half of this time. */
const SLOW_WINDOW_MS = 5_000;
