import { agentNow } from './agent-clock.ts';

interface Watch {
  /** Rejects if the agent doesn't answer. Only one check runs at a time. */
  check(): Promise<void>;
  /** Called at every beat for as long as the agent's answer is overdue. */
  onDelay(): void;
  /** Called at every beat for as long as the agent is unresponsive. */
  onSilence(heardAt: number): void;
}

/**
 * Detects that the agent has stopped or frozen. A frozen process keeps its connections open, so the
 * page checks on it every second, with requests that it can answer without asking other members.
 *
 * Silence is counted in beats, not in elapsed time: a hidden tab or a sleeping laptop runs few
 * timers or none, and that says nothing about the agent.
 */
export class Heartbeat {
  /** When the agent last answered, in ms since 1970. */
  #heardAt = agentNow();
  #silentBeats = 0;
  #isChecking = false;
  #watch: Watch | undefined;
  #timer: ReturnType<typeof setInterval> | undefined;
  #next = Promise.withResolvers<void>();

  start(watch: Watch): void {
    this.#watch = watch;
    this.#timer = setInterval(() => {
      if (++this.#silentBeats > SLOW_BEATS_MAX) watch.onDelay();
      if (this.#silentBeats > SILENT_BEATS_MAX) watch.onSilence(this.#heardAt);
      void this.beat();
    }, BEAT_MS);
    void this.beat();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#watch = undefined;
  }

  /** Any answer counts, because a browser can queue the check behind slow requests. */
  handleAnswer(): void {
    this.#heardAt = agentNow();
    this.#silentBeats = 0;
  }

  /** Resolves after the next successful check. */
  async next(): Promise<void> {
    return this.#next.promise;
  }

  /** Checks now, unless a check is already running. */
  async beat(): Promise<void> {
    if (this.#isChecking || this.#watch === undefined) return;
    this.#isChecking = true;
    try {
      await this.#watch.check();
      this.handleAnswer();
      this.#next.resolve();
      this.#next = Promise.withResolvers();
    } catch {
      // The beat stays silent.
    } finally {
      this.#isChecking = false;
    }
  }
}

const BEAT_MS = 1000;
/** Leaves two beats to act on a delay before it counts as silence. */
const SLOW_BEATS_MAX = 2;
/** Twice as long as the slowest request takes, which is one that asks every member. */
const SILENT_BEATS_MAX = 4;
