import { ReportLimit } from '../../core/index.ts';
import { printableLines } from '../../core/printable.ts';
import type { EventRouter, NodeEvent } from '../../membership/api/node-handle.ts';
import type { Platform } from '../platform.ts';
import { Lateness } from './lateness.ts';
import type { Logger } from './logger.ts';

type WarningPlatform = Pick<Platform, 'after' | 'now' | 'warn'>;

/**
 * Decides which warnings a program sees. Without a logger, the process shows them.
 *
 * A warning that rests on a timeout blames the network, a database or another member. While this
 * process is late itself, such a line is only information, and the lateness is the warning.
 */
export class Warnings {
  readonly #platform: WarningPlatform;
  readonly #logger: Logger | undefined;
  readonly #shown = new ReportLimit();
  readonly #lateness: Lateness;
  /** Cancels the timer of each held warning, by its cause. */
  readonly #held = new Map<string, () => void>();

  constructor(platform: WarningPlatform, logger: Logger | undefined) {
    this.#platform = platform;
    this.#logger = logger;
    this.#lateness = new Lateness(platform, (text) => this.show(text), logger !== undefined);
  }

  listenTo(events: Pick<EventRouter<NodeEvent>, 'on'>): void {
    events.on('loop-blocked', ({ count, forMs }) => this.#lateness.addPauses(forMs, count));
    events.on('instance-ended', () => {
      this.#lateness.stop();
      for (const cause of this.#held.keys()) this.withdraw(cause);
    });
  }

  /** Returns the level of a line that rests on a timeout, and that only a logger gets. */
  levelOfTimeout(): 'info' | 'warn' {
    if (!this.#lateness.isLate) return 'warn';
    if (this.#logger !== undefined) this.#lateness.explain();
    return 'info';
  }

  show(text: string): void {
    if (this.#logger === undefined) this.#platform.warn?.(printableLines(text));
    else this.#logger.warn(text);
  }

  showOnce(text: string): void {
    if (this.#shown.isFirst(text)) this.show(text);
  }

  /** For a line that a logger gets as an event. Without one, the first of each cause is shown. */
  showUnlogged(cause: string, text: string): void {
    if (this.#logger === undefined && this.#shown.isFirst(cause)) this.show(text);
  }

  showTimeout(text: string): void {
    if (!this.#lateness.isLate) return this.show(text);
    this.#lateness.explain();
    this.#logger?.info(text);
  }

  /**
   * Calls `warn` if a problem lasts for `forMs`. A late process waits longer, but not for ever,
   * because the problem is reported only once.
   */
  hold(cause: string, forMs: number, warn: () => void): void {
    this.withdraw(cause);
    const latestMs = this.#platform.now() + HOLD_MS_MAX;
    const check = (): void => {
      if (this.#lateness.isLate && this.#platform.now() < latestMs) return wait();
      this.#held.delete(cause);
      warn();
    };
    const wait = (): void => void this.#held.set(cause, this.#platform.after(forMs, check));
    wait();
  }

  /** Ends a problem. Returns true if its warning was still held. */
  withdraw(cause: string): boolean {
    this.#held.get(cause)?.();
    return this.#held.delete(cause);
  }
}

/** A lack of CPU lets some probe pass in this time, but a firewall does not. */
const HOLD_MS_MAX = 60_000;
