import { secondsText } from '../../core/quantity-text.ts';
import type { Platform } from '../platform.ts';

/**
 * Knows whether this process runs late, and says so once a minute at most. Timeouts of a late
 * process prove nothing about the network or other processes.
 */
export class Lateness {
  readonly #platform: Pick<Platform, 'after' | 'now'>;
  readonly #warn: (text: string) => void;
  readonly #reportsBlocks: boolean;
  #untilMs = -Infinity;
  /** Pauses since the last report. */
  #unreported = NO_PAUSES;
  #hasReported = false;
  /** Cancels the end of the interval. Undefined while none runs. */
  #cancel: (() => void) | undefined;

  /** @param reportsBlocks false to report only a lasting shortage, or what `explain` asks for */
  constructor(
    platform: Pick<Platform, 'after' | 'now'>,
    warn: (text: string) => void,
    reportsBlocks: boolean,
  ) {
    this.#platform = platform;
    this.#warn = warn;
    this.#reportsBlocks = reportsBlocks;
  }

  get isLate(): boolean {
    return this.#platform.now() < this.#untilMs;
  }

  /** A single pause is a block. Short ones come as a sum. */
  addPauses(forMs: number, count = 1): void {
    const now = this.#platform.now();
    const untilMs = Math.max(now, this.#untilMs) + forMs * AFTERMATH_FACTOR;
    this.#untilMs = Math.min(untilMs, now + AFTERMATH_MS_MAX);
    const before = this.#unreported;
    const hasBlock = before.hasBlock || count === 1;
    this.#unreported = { ms: before.ms + forMs, count: before.count + count, hasBlock };
    this.#cancel ??= this.#platform.after(INTERVAL_MS, () => this.#endInterval());
    if (this.#isWorthReporting) this.explain();
  }

  /** Reports the pauses, unless this interval has its report. */
  explain(): void {
    const { count, ms } = this.#unreported;
    if (this.#hasReported || count === 0) return;
    this.#hasReported = true;
    this.#unreported = NO_PAUSES;
    const blocked = `the event loop was blocked for ${secondsText(ms)}`;
    if (count === 1) this.#warn(`${blocked}: ${PAUSE_ADVICE}`);
    else this.#warn(`${SHORT}: ${blocked} across ${count} pauses: ${SHORT_ADVICE}`);
  }

  /** Reports the rest, because no further interval ends. */
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    if (this.#reportsBlocks) this.#hasReported = false;
    if (this.#isWorthReporting) this.explain();
    this.#hasReported = false;
    this.#unreported = NO_PAUSES;
    this.#untilMs = -Infinity;
  }

  get #isWorthReporting(): boolean {
    const { count, hasBlock, ms } = this.#unreported;
    return (this.#reportsBlocks && hasBlock) || (count >= SHORTAGE.count && ms >= SHORTAGE.ms);
  }

  #endInterval(): void {
    this.#hasReported = false;
    if (this.#isWorthReporting) this.explain();
    const goesOn = this.#hasReported || this.isLate;
    this.#cancel = goesOn
      ? this.#platform.after(INTERVAL_MS, () => this.#endInterval())
      : undefined;
    if (!this.isLate) this.#unreported = NO_PAUSES;
  }
}

const NO_PAUSES = { ms: 0, count: 0, hasBlock: false };
/** More than a start, a garbage collection or one long task causes. */
const SHORTAGE = { ms: 10_000, count: 3 };
const PAUSE_ADVICE =
  'look for a slow listener, other blocking work, a paused process, or CPU starvation';
const SHORT = 'this process is short of CPU, or is running blocking work';
const SHORT_ADVICE = 'give it more CPU, or move the work to a worker thread';
/** Minimum time between two reports. */
const INTERVAL_MS = 60_000;
/** A process that loses a tenth of its time in pauses stays late. */
const AFTERMATH_FACTOR = 10;
/** Time in which a process reads its backlog, and the timeouts that began in a pause end. */
const AFTERMATH_MS_MAX = 30_000;
