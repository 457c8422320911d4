import { agentNow } from './agent-clock.ts';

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
  #timer: ReturnType<typeof setInterval> | undefined;
  #next = Promise.withResolvers<void>();

  /**
   * @param check rejects if the agent doesn't answer. Only one runs at a time.
   * @param onSilence called at every beat for as long as the agent is unresponsive
   */
  start(check: () => Promise<void>, onSilence: (heardAt: number) => void): void {
    this.#timer = setInterval(() => {
      if (++this.#silentBeats > SILENT_BEATS_MAX) onSilence(this.#heardAt);
      void this.#beat(check);
    }, BEAT_MS);
    void this.#beat(check);
  }

  stop(): void {
    clearInterval(this.#timer);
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

  /** Runs `follow` again whenever it ends or fails, once the agent answers. */
  async repeat(follow: () => Promise<void>, signal?: AbortSignal): Promise<void> {
    const isStopped = (): boolean => signal?.aborted === true;
    while (!isStopped()) {
      await follow().catch(() => {});
      await this.next();
    }
  }

  async #beat(check: () => Promise<void>): Promise<void> {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      await check();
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
/** Twice as long as the slowest request takes, which is one that asks every member. */
const SILENT_BEATS_MAX = 4;
