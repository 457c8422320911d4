/**
 * The source for `seeds` as a function, which includes those of the referees.
 *
 * A failure keeps the members and the last seeds. Calls never overlap, unless one has timed out.
 */
import type { HearsayError } from '../../core/index.ts';
import { ReportLimit, UsageError, type Address } from '../../core/index.ts';
import { LIST_AGE_MS_MAX, POLL_MS, PolledList } from '../../features/locks/lists/polled-list.ts';
import { SLOW_ADVICE } from '../../features/locks/lists/polled-list.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import type { Report } from '../../membership/discovery/report.ts';
import { createAbortController, type Signal } from '../../membership/api/node-handle.ts';
import type { Logger } from '../events/logger.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Referee } from '../options/referee.ts';
import type { NodeSeedsRequest, SeedsFunction, SeedsResult } from '../options/seeds-function.ts';
import type { Platform } from '../platform.ts';
import { slowRefereeError } from '../referee-calls.ts';
import { entryId, listedProcesses } from './listed-processes.ts';
import type { Source, SourceListener } from './source.ts';
import { checkReturnedSeeds, seedsError, toSeedsError } from './returned-seeds.ts';

export interface FunctionSourceOptions {
  readonly seeds: SeedsFunction;
  readonly cluster: string;
  readonly referee?: Referee | undefined;
  /** The option `seedsStaleMs`. */
  readonly staleMs: number | undefined;
  /** Interval and time limit of the calls, if their result is not complete. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly joining: () => SourceListener | undefined;
}

type OnReport = (report: Report) => void;
type Entry = Omit<NodeSeedsRequest, 'signal'>;

export const SEEDS_FUNCTION = 'the seeds function';

export class FunctionSource implements Source {
  readonly name = SEEDS_FUNCTION;
  readonly #platform: Platform;
  readonly #instance: NodeInstance;
  readonly #options: FunctionSourceOptions;
  /** Undefined if the results may omit processes. */
  readonly #list: PolledList | undefined;
  readonly #warnings = new ReportLimit(WARNING_INTERVAL_MS);
  readonly #loggedDoubts = new Set<string>();
  /** Undefined before the first call. */
  #entry: Entry | undefined;
  #entries = 0;
  /** Entry of the previous address. It stays until the new one is stored. */
  #outdated: Entry | undefined;
  /** Undefined before the first result. */
  #last: Report | undefined;
  #sentMs = 0;
  #calls = 0;
  #timeoutsInRow = 0;
  #hasWarned = false;
  #isOver = false;
  #pending: Promise<void> | undefined;
  #abortCall = (): void => {};

  constructor(platform: Platform, instance: NodeInstance, options: FunctionSourceOptions) {
    this.#platform = platform;
    this.#instance = instance;
    this.#options = options;
    const { seeds, staleMs } = options;
    if (seeds.expiryMs !== undefined || staleMs !== undefined) {
      const now = (): number => platform.now();
      this.#list = new PolledList({ now, staleMs: staleMs ?? 0, expiryMs: seeds.expiryMs });
    }
  }

  get processes(): ProcessList | NoProcessList {
    return this.#list ?? INCOMPLETE;
  }

  async read(report: OnReport): Promise<void> {
    return (this.#pending = this.#call(report));
  }

  waitMs(): number {
    // The route to the seeds can give this node another address.
    if (this.#instance.self.address !== this.#entry?.address) return 0;
    return this.#sentMs + this.#intervalMs(this.#limitMs) - this.#platform.now();
  }

  /** Waits for the last call, which could otherwise store the entry again. */
  async close(): Promise<void> {
    this.#isOver = true;
    const abortCall = this.#abortCall;
    if (this.#options.seeds.remove !== undefined && this.#entry !== undefined) {
      await this.#remove(this.#entry, this.#pending);
    }
    abortCall();
  }

  get #limitMs(): number {
    return this.#list?.requestMsMax ?? this.#options.timeoutMs;
  }

  async #call(report: OnReport): Promise<void> {
    const [entry, limitMs] = [this.#currentEntry(), this.#limitMs];
    this.#sentMs = this.#platform.now();
    try {
      await this.#withLimit(limitMs, async (signal) => this.#ask(entry, signal, report));
      this.#handleSuccess(this.#platform.now() - this.#sentMs, limitMs);
    } catch (error) {
      if (!this.#isOver) this.#handleFailure(toSeedsError(error), report);
    }
    this.#calls++;
  }

  #intervalMs(limitMs: number): number {
    // Calls that hang pile up in the program, such as in the queue of a pool. But the locks of a
    // referee return only with the list.
    const mayPause = this.#options.referee === undefined || this.#list === undefined;
    if (mayPause && this.#timeoutsInRow > TIMEOUTS_UNTIL_PAUSE) return limitMs + PAUSE_MS;
    if (this.#list !== undefined) return POLL_MS;
    // Nodes that start together may not be in each other's first results.
    return Math.min(this.#options.intervalMs, FIRST_INTERVAL_MS * 2 ** (this.#calls - 1));
  }

  async #ask(entry: Entry, signal: Signal, report: OnReport): Promise<void> {
    const [{ seeds }, sentMs] = [this.#options, this.#sentMs];
    const result: SeedsResult = await seeds({ ...entry, signal });
    const texts = checkReturnedSeeds(result);
    if (signal.aborted || this.#isOver) return;
    for (const text of result.warnings ?? []) {
      if (!this.#loggedDoubts.has(text)) this.#options.logger.warn(text);
      this.#loggedDoubts.add(text);
    }
    const ownEntries = texts.filter((text) => text === entry.address).length;
    if (seeds.expiryMs !== undefined) {
      this.#handleRenewal(entry, sentMs, ownEntries);
      this.#list?.handleReferee(sentMs, result.isRefereed);
      this.#list?.handleEntries(result.listEntries ?? []);
    }
    const { addresses, unresolved } = await this.#platform.resolve([...new Set(texts)]);
    if (signal.aborted || this.#isOver) return;
    const hasOthers = addresses.some((address) => address !== entry.address);
    if (hasOthers || unresolved.length === 0) report(this.#reportOf(result, addresses, entry));
    const [lost] = unresolved;
    if (lost !== undefined)
      throw seedsError(`returned ${lost.seed}, which ${lost.why}`, 'correct it');
    const running = Math.max(ownEntries, this.#list?.runningAt(entry.address) ?? 0);
    if (seeds.expiryMs !== undefined && running > 1) {
      const what = `lists a second process at ${entry.address}, the address of this node`;
      throw seedsError(
        what,
        'if it is still running, set `advertise` to an address that all nodes can reach',
      );
    }
    this.#list?.handleList(sentMs, addresses, entry.address);
  }

  #handleRenewal(entry: Entry, sentMs: number, ownEntries: number): void {
    if (ownEntries === 0) {
      const what = `has \`expiryMs\`, but did not return ${entry.address}`;
      throw seedsError(
        what,
        "store the request's address first, then return all addresses",
        UsageError,
      );
    }
    this.#list?.handleRenewal(sentMs);
    if (this.#outdated !== undefined) void this.#remove(this.#outdated);
    this.#outdated = undefined;
  }

  #reportOf({ listEntries }: SeedsResult, addresses: readonly Address[], own: Entry): Report {
    const first = { isFirst: this.#last === undefined, expiryMs: this.#options.seeds.expiryMs };
    const entries = listEntries && listedProcesses(listEntries, own.address, first);
    this.#options.joining()?.handleAddresses(this.name, [own.address, ...addresses]);
    // Without a promise that the list is complete, members may run that it doesn't show.
    const isFixed = this.#list === undefined && addresses.length > 0;
    return (this.#last = { addresses, entries, isFixed });
  }

  #handleSuccess(tookMs: number, limitMs: number): void {
    if (this.#list !== undefined && tookMs > LIST_AGE_MS_MAX) {
      const limit = `locks need its result within ${limitMs / 1000} s`;
      const what = `took ${Math.round(tookMs / 1000)} s, but ${limit}`;
      return this.#warn(seedsError(what, SLOW_ADVICE).message);
    }
    if (this.#hasWarned) this.#options.logger.info('seeds: the function is working again');
    this.#hasWarned = false;
  }

  #handleFailure(error: HearsayError, report: OnReport): void {
    this.#list?.handleFailure(error.message);
    // Renewals from before an outage no longer show that a process runs.
    if (this.#last?.entries && this.#list?.addresses().length === 0)
      report({ ...this.#last, entries: [] });
    const joining = this.#options.joining();
    if (joining !== undefined) return joining.handleFailure(error);
    this.#warn(`${error.message}; this node keeps its current members and will retry`);
  }

  #warn(text: string): void {
    if (this.#warnings.add(this.#platform.now()) === 0) return;
    this.#hasWarned = true;
    this.#options.logger.warn(text);
  }

  async #remove(entry: Entry, after?: Promise<void>): Promise<void> {
    try {
      await this.#withLimit(REMOVE_MS_MAX, async (signal) => {
        await after;
        if (!signal.aborted) await this.#options.seeds.remove?.({ ...entry, signal });
      });
    } catch (error) {
      if (this.#last === undefined) return; // The failed join has reported the cause.
      const why = toSeedsError(error).message;
      this.#options.logger.warn(`${why}; the entry for ${entry.address} stays until it expires`);
    }
  }

  /** Rejects after `limitMs`, whether or not `run` heeds its signal. */
  async #withLimit(limitMs: number, run: (signal: Signal) => Promise<void>): Promise<void> {
    const controller = createAbortController();
    let cancel = (): void => {};
    try {
      await new Promise<void>((resolve, reject) => {
        const abort = (): void => {
          const error =
            this.#options.seeds === this.#options.referee?.seeds
              ? slowRefereeError(limitMs)
              : seedsError(`did not answer within ${limitMs / 1000} s`, SLOW_ADVICE);
          this.#timeoutsInRow++;
          reject(error);
          controller.abort(error);
        };
        this.#abortCall = abort;
        cancel = this.#platform.after(limitMs, abort);
        run(controller.signal)
          .finally(() => (this.#timeoutsInRow = 0))
          .then(resolve, reject);
      });
    } finally {
      cancel();
    }
  }

  #currentEntry(): Entry {
    const { self } = this.#instance.protocol;
    const { address } = self;
    if (this.#entry?.address === address) return this.#entry;
    this.#list?.forgetEntry();
    this.#outdated ??= this.#entry;
    const { cluster, referee } = this.#options;
    const id = entryId(self, ++this.#entries);
    this.#entry = { cluster, address, id, ...(referee && { referee }) };
    return this.#entry;
  }
}

const INCOMPLETE: NoProcessList = {
  refusal:
    'the `seeds` function may omit processes: if it returns all of them, set `seedsStaleMs` to ' +
    'how long a new process takes to appear in its source',
};
const FIRST_INTERVAL_MS = 1000;
/** Five timeouts outlast the default expiry of `hearsay/postgres`, so no lock depends on more. */
const TIMEOUTS_UNTIL_PAUSE = 5;
const PAUSE_MS = 15_000;
/** Time that `leave()` waits for the source. It must fit into the grace period of a deploy. */
const REMOVE_MS_MAX = 2000;
const WARNING_INTERVAL_MS = 60_000;
