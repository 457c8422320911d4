/**
 * Finds the end of a wave of similar member events. After a power failure, members are declared
 * dead over tens of seconds, which is longer than a {@link SettleTimer} waits.
 */
import type { Member } from '../../membership/api/member.ts';
import { SettleTimer } from '../../membership/api/settle-timer.ts';

/** Fires once the events have paused and membership has settled, or at a deadline. */
export class WaveTimer {
  readonly #settling: SettleTimer;
  readonly #end: () => void;
  #cancelPause: (() => void) | undefined;
  #cancelDeadline: (() => void) | undefined;

  constructor(liveMembers: () => readonly Member[], onEnd: () => void) {
    this.#end = () => {
      this.cancel();
      onEnd();
    };
    this.#settling = new SettleTimer({ after, liveMembers, onSettled: this.#end });
  }

  /** Starts or extends the wave. */
  handleEvent(type: string): void {
    this.#settling.cancel();
    this.#cancelPause?.();
    this.#cancelPause = after(PAUSE_MS, () => this.#settling.handleEvent(type));
    this.#cancelDeadline ??= after(WAVE_MS_MAX, this.#end);
  }

  cancel(): void {
    this.#settling.cancel();
    this.#cancelPause?.();
    this.#cancelDeadline?.();
    this.#cancelDeadline = undefined;
  }
}

/** Starts a timer that doesn't keep the process running. Returns a function that cancels it. */
export function after(ms: number, run: () => void): () => void {
  const timer = setTimeout(run, ms).unref();
  return () => clearTimeout(timer);
}

/** Members that fail together are first probed within a few probe intervals of each other. */
const PAUSE_MS = 5000;
/** Longer than it takes to detect a lost zone. A wave that never ends is reported this often. */
const WAVE_MS_MAX = 60_000;
