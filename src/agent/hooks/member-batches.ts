/**
 * Collects member events for the `member-batch` hook. A batch is due when membership has settled.
 * While the command runs, events join the next batch, so a slow command never builds up a backlog
 * of runs.
 */
import type { Member } from '../../membership/api/member.ts';
import { SettleTimer } from '../../membership/api/settle-timer.ts';
import { after, WaveTimer } from '../membership/wave-timer.ts';
import type { HookLimits } from './hook-queue.ts';

export interface MemberBatch {
  /** One for each event, oldest first. */
  readonly lines: readonly string[];
  /** Number of events that didn't fit. */
  readonly dropped: number;
  /**
   * Number of failures to alert on. A wave of failures can span many batches. Only its first calm
   * batch and its end report them, so that one outage doesn't cause many alerts.
   */
  readonly failures: number;
}

export interface MemberBatchesOptions {
  readonly limits: HookLimits;
  readonly liveMembers: () => readonly Member[];
  /** Never rejects. */
  readonly run: (batch: MemberBatch) => Promise<unknown>;
  /** `isFirst` is true once for each batch. */
  readonly onDropped: (isFirst: boolean) => void;
}

export class MemberBatches {
  readonly #options: MemberBatchesOptions;
  readonly #settling: SettleTimer;
  readonly #wave: WaveTimer;
  #next = emptyBatch();
  #isRunning = false;
  #unreportedFailures = 0;
  #isWaveReported = false;

  constructor(options: MemberBatchesOptions) {
    const { liveMembers } = (this.#options = options);
    const onSettled = (isCalm: boolean): void => this.#handleSettled(isCalm);
    this.#settling = new SettleTimer({ after, liveMembers, onSettled });
    this.#wave = new WaveTimer(liveMembers, () => this.#handleWaveEnd());
  }

  add(type: string, line: string): void {
    const { limits, onDropped } = this.#options;
    const batch = this.#next;
    batch.bytes += Buffer.byteLength(line);
    const fits = batch.lines.length < limits.countMax && batch.bytes <= limits.bytesMax;
    if (fits) batch.lines.push(line);
    else onDropped(++batch.dropped === 1);
    this.#settling.handleEvent(type);
    if (type !== 'member-failed') return;
    this.#unreportedFailures++;
    this.#wave.handleEvent(type);
  }

  /** Stops the timers, and returns what the command hasn't received. */
  discard(): MemberBatch {
    this.#wave.cancel();
    this.#reportFailures();
    return this.#take();
  }

  #handleSettled(isCalm: boolean): void {
    if (isCalm && !this.#isWaveReported) this.#isWaveReported = this.#reportFailures();
    void this.#deliver();
  }

  #handleWaveEnd(): void {
    this.#isWaveReported = false;
    if (this.#reportFailures()) void this.#deliver();
  }

  /** Adds the unreported failures to the next batch. Returns false if there are none. */
  #reportFailures(): boolean {
    const count = this.#unreportedFailures;
    this.#unreportedFailures = 0;
    this.#next.failures += count;
    return count > 0;
  }

  async #deliver(): Promise<void> {
    this.#next.isDue = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.#next.isDue) await this.#options.run(this.#take());
    this.#isRunning = false;
  }

  #take(): MemberBatch {
    const batch = this.#next;
    this.#next = emptyBatch();
    this.#settling.cancel();
    return batch;
  }
}

function emptyBatch() {
  return { lines: [] as string[], bytes: 0, dropped: 0, failures: 0, isDue: false };
}
