/**
 * The source for `seeds` as a list of addresses, names and files.
 *
 * Each seed has its own lookup, so a slow name delays no other. Processes that start together see
 * different answers, or none, so lookups are frequent after each change and then slow down.
 */
import { hashText, type Address } from '../../core/index.ts';
import type { Gap, Report } from '../../membership/discovery/report.ts';
import type { Logger } from '../events/logger.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Platform } from '../platform.ts';
import type { Source, SourceListener } from './source.ts';

export interface GivenSeedsOptions {
  /** May change between reads. */
  readonly seeds: ReadonlySet<string>;
  /** True if the seeds are meant to show every process. */
  readonly isList: boolean;
  /** See `Report`. */
  readonly isFixed: boolean;
  /** Longest time between two lookups. */
  readonly intervalMs: number;
  readonly logger: Pick<Logger, 'info'>;
  readonly joining: () => SourceListener | undefined;
}

interface Answer {
  addresses: Set<Address>;
  /** Undefined if the last lookup has found all addresses. */
  gap: Gap['lookup'] | undefined;
  isRunning: boolean;
}

export class GivenSeeds implements Source {
  readonly name = 'the seeds';
  readonly #platform: Platform;
  readonly #instance: NodeInstance;
  readonly #options: GivenSeedsOptions;
  readonly #answers = new Map<string, Answer>();
  /** Keeps nodes that start together from querying DNS together. */
  readonly #stretch: number;
  #last: Report = { addresses: [] };
  #changedMs: number;
  #cancelReport: (() => void) | undefined;

  constructor(platform: Platform, instance: NodeInstance, options: GivenSeedsOptions) {
    this.#platform = platform;
    this.#instance = instance;
    this.#options = options;
    this.#stretch = 0.75 + (hashText(instance.protocol.self.nodeId) % 1000) / 2000;
    this.#changedMs = platform.now();
  }

  read(report: (report: Report) => void): void {
    const { seeds } = this.#options;
    // Waits a turn, because thousands of addresses can be found at once.
    const reportSoon = (): void => {
      if (this.#instance.phase === 'stopped') return;
      this.#cancelReport ??= this.#platform.after(0, () => report(this.#takeReport()));
    };
    for (const seed of this.#answers.keys()) {
      if (!seeds.has(seed) && this.#answers.delete(seed)) reportSoon();
    }
    for (const seed of seeds) {
      if (!this.#answers.has(seed)) {
        this.#answers.set(seed, { addresses: new Set(), gap: 'pending', isRunning: false });
        reportSoon();
      }
      const answer = this.#answers.get(seed)!;
      if (!answer.isRunning) void this.#lookUp(seed, answer, reportSoon);
    }
  }

  waitMs(): number {
    const { intervalMs, isList } = this.#options;
    const { liveWithoutGuests, progress } = this.#instance.protocol;
    const isUrgent = !progress.hasJoined || !progress.isMapSettled || liveWithoutGuests <= 1;
    const calmMs = this.#platform.now() - this.#changedMs;
    const listMs = isList ? Math.max(calmMs * LIST_SHARE, LIST_MS_MIN) : Infinity;
    const urgentMs = isUrgent ? Math.min(Math.max(calmMs, URGENT_MS_MIN), URGENT_MS_MAX) : Infinity;
    return Math.min(intervalMs, listMs, urgentMs) * this.#stretch;
  }

  async close(): Promise<void> {
    this.#cancelReport?.();
  }

  async #lookUp(seed: string, answer: Answer, reportSoon: () => void): Promise<void> {
    answer.isRunning = true;
    const { addresses, unresolved } = await this.#platform.resolve([seed], (found) => {
      for (const address of found) answer.addresses.add(address);
      reportSoon();
    });
    const [problem] = unresolved;
    answer.isRunning = false;
    answer.addresses = new Set(addresses);
    answer.gap = problem && (problem.hasFailed ? 'failed' : 'absent');
    if (this.#options.seeds.has(seed)) this.#options.joining()?.handleLookup(seed, problem?.why);
    reportSoon();
  }

  #takeReport(): Report {
    const { isFixed, isList, joining, logger } = this.#options;
    const [answers, last] = [[...this.#answers], this.#last];
    const addresses = [...new Set(answers.flatMap(([, answer]) => [...answer.addresses]))];
    const gaps = answers.flatMap(([name, { gap }]) => (gap ? [{ name, lookup: gap }] : []));
    this.#cancelReport = undefined;
    this.#last = { addresses, gaps, isFixed };
    if (addresses.toSorted().join() !== last.addresses.toSorted().join()) {
      this.#changedMs = this.#platform.now();
      const isNews = last.addresses.length > 0 && !last.gaps?.length && addresses.length > 0;
      if (isNews && !isList) logger.info(`seeds are now at ${addresses.join(', ')}`);
      joining()?.handleAddresses(this.name, addresses);
    }
    return this.#last;
  }
}

/** The time between lookups of a list, as a share of the time since its last change. */
const LIST_SHARE = 1 / 8;
const LIST_MS_MIN = 250;
/** A node that lacks its cluster looks this often. DNS usually answers within a second. */
const URGENT_MS_MIN = 1000;
const URGENT_MS_MAX = 10_000;
