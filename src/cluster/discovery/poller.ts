/** Reads a source at its own pace while an instance runs, and passes on what it sees. */
import type { Report } from '../../membership/discovery/report.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { HearsayHost, Platform } from '../platform.ts';
import type { Source } from './source.ts';

export class Poller {
  readonly source: Source;
  readonly #platform: Platform;
  readonly #instance: NodeInstance;
  /** Time of the next read. Undefined during a read. */
  #dueMs: number | undefined;
  #cancelWait = (): void => {};

  constructor(platform: Platform, instance: NodeInstance, source: Source) {
    this.#platform = platform;
    this.#instance = instance;
    this.source = source;
  }

  start(): void {
    if (this.source.firstWaitMs) this.readAfter(this.source.firstWaitMs);
    else void this.#read();
  }

  /** No effect if a read is due sooner. */
  readAfter(delayMs: number): void {
    const dueMs = this.#platform.now() + delayMs;
    if (!this.#isRunning || dueMs >= (this.#dueMs ?? Infinity)) return;
    this.#cancelWait();
    this.#dueMs = dueMs;
    this.#cancelWait = this.#platform.after(Math.max(0, delayMs), () => void this.#read());
  }

  async close(): Promise<void> {
    this.#cancelWait();
    await this.source.close?.();
  }

  async #read(): Promise<void> {
    this.#dueMs = undefined;
    if (this.#isRunning) await this.source.read(this.#report);
    if (this.#isRunning) this.readAfter(this.source.waitMs());
  }

  get #isRunning(): boolean {
    return this.#instance.phase !== 'stopped';
  }

  readonly #report = (report: Report): void => {
    if (!this.#isRunning) return;
    this.#instance.host.call((protocol, env) => protocol.discovered(env, this.source.name, report));
    // A late answer may have changed the pace.
    if (this.#dueMs !== undefined && this.#isRunning) this.readAfter(this.source.waitMs());
  };
}

/**
 * The pace of a source that lists one machine.
 *
 * @param calmReads number of reads since the list last changed
 */
export function localWaitMs(host: HearsayHost, calmReads: number): number {
  if (calmReads < EAGER_READS || !host.protocol.progress.hasJoined) return EAGER_MS;
  return Math.ceil(host.call((protocol, { now }) => protocol.untilBeat(now))) + 1;
}

export const EAGER_READS = 8;
/** Groups of processes that start at once become one within a read or two. */
const EAGER_MS = 250;
