/**
 * The event streams of this tab. Over HTTP/1.1, all tabs share six connections to the agent, and
 * each stream holds one. So a tab gives them up while it's hidden, and visible ones take turns.
 */
import type { Heartbeat } from './heartbeat.ts';

export class Streams {
  readonly #heartbeat: Heartbeat;
  #open = new AbortController();
  #pause: Promise<void> | undefined;

  constructor(heartbeat: Heartbeat) {
    this.#heartbeat = heartbeat;
    document.addEventListener('visibilitychange', () => this.restart());
  }

  /** Runs `follow` again whenever it ends, once the tab is visible and the agent answers. */
  async keep(
    follow: (signal: AbortSignal) => Promise<void>,
    stop = new AbortController().signal,
  ): Promise<void> {
    while (!stop.aborted) {
      const signal = AbortSignal.any([stop, this.#open.signal]);
      if (!document.hidden) await follow(signal).catch(() => {});
      await this.#heartbeat.next();
      await this.#pause;
    }
  }

  /** Ends all streams until the next successful check. */
  close(): void {
    this.#open.abort();
    this.#open = new AbortController();
  }

  /** Like `close`, but stays closed for one more beat, so that other tabs finish their requests. */
  pause(): void {
    this.close();
    this.#pause = this.#heartbeat.next().then(async () => this.#heartbeat.next());
  }

  /** Like `close`, but doesn't wait for the next beat to check. */
  restart(): void {
    this.close();
    void this.#heartbeat.beat();
  }
}
