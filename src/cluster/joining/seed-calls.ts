/**
 * Calls the function of the option `seeds` while an instance runs, and contacts what it returns.
 *
 * A failure keeps the members and the last seeds. Calls never overlap, unless one has timed out.
 */
import type { HearsayError } from '../../core/index.ts';
import { ReportLimit, UsageError, type Address } from '../../core/index.ts';
import { LIST_AGE_MS_MAX, POLL_MS, PolledList } from '../../features/locks/lists/polled-list.ts';
import { SLOW_ADVICE } from '../../features/locks/lists/polled-list.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import type { ListedProcess } from '../../features/missing/known-process.ts';
import { createAbortController, type Signal } from '../../membership/api/node-handle.ts';
import type { Logger } from '../events/logger.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Referee } from '../options/referee.ts';
import type { NodeSeedsRequest, SeedsFunction, SeedsResult } from '../options/seeds-function.ts';
import type { Platform } from '../platform.ts';
import { slowRefereeError } from '../referee-calls.ts';
import { entryId, listedProcesses } from './listed-processes.ts';
import { checkReturnedSeeds, seedsError, toSeedsError } from './returned-seeds.ts';

export interface SeedCallsOptions {
  readonly seeds: SeedsFunction;
  readonly cluster: string;
  readonly referee?: Referee | undefined;
  /** The option `seedsStaleMs`. */
  readonly staleMs: number | undefined;
  /** Interval and time limit of the calls, if their result is not complete. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Returns the join that is in progress. It gets the results instead of the instance. */
  readonly joining: () => SeedsListener | undefined;
}

export interface SeedsListener {
  /** @param addresses include that of this node */
  handleReturnedSeeds(addresses: readonly Address[]): void;
  handleSeedsFailure(error: HearsayError): void;
}

type Entry = Omit<NodeSeedsRequest, 'signal'>;

export class SeedCalls {
  readonly #platform: Platform;
  readonly #instance: NodeInstance;
  readonly #options: SeedCallsOptions;
  /** Undefined if the results may omit processes. */
  readonly #list: PolledList | undefined;
  readonly #warnings = new ReportLimit(WARNING_INTERVAL_MS);
  readonly #loggedDoubts = new Set<string>();
  /** Undefined before the first call. */
  #entry: Entry | undefined;
  #entries = 0;
  /** Entry of the previous address. It stays until the new one is stored. */
  #outdated: Entry | undefined;
  #addresses: readonly Address[] = [];
  #hasListed = false;
  #calls = 0;
  #timeoutsInRow = 0;
  #hasWarned = false;
  #isOver = false;
  #pending: Promise<void> | undefined;
  #abortCall = (): void => {};
  #cancelNext = (): void => {};

  constructor(platform: Platform, instance: NodeInstance, options: SeedCallsOptions) {
    this.#platform = platform;
    this.#instance = instance;
    this.#options = options;
    const { seeds, staleMs } = options;
    if (seeds.expiryMs !== undefined || staleMs !== undefined) {
      const now = (): number => platform.now();
      this.#list = new PolledList({ now, staleMs: staleMs ?? 0, expiryMs: seeds.expiryMs });
    }
    instance.beforeClosed = async () => this.#stop();
    this.#callAfter(0);
  }

  get processes(): ProcessList | NoProcessList {
    return this.#list ?? INCOMPLETE;
  }

  #callAfter(delayMs: number): void {
    this.#cancelNext = this.#platform.after(Math.max(0, delayMs), () => {
      if (this.#instance.phase !== 'stopped') this.#pending = this.#call();
    });
  }

  async #call(): Promise<void> {
    const sentMs = this.#platform.now();
    const entry = this.#currentEntry();
    const limitMs = this.#list?.requestMsMax ?? this.#options.timeoutMs;
    try {
      await this.#withLimit(limitMs, async (signal) => this.#ask(entry, sentMs, signal));
      this.#handleSuccess(this.#platform.now() - sentMs, limitMs);
    } catch (error) {
      if (!this.#isOver) this.#handleFailure(toSeedsError(error));
    }
    if (this.#isOver) return;
    this.#calls++;
    // The route to the seeds can give this node another address.
    const hasMoved = this.#instance.self.address !== entry.address;
    this.#callAfter(hasMoved ? 0 : sentMs + this.#intervalMs(limitMs) - this.#platform.now());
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

  async #ask(entry: Entry, sentMs: number, signal: Signal): Promise<void> {
    const { seeds } = this.#options;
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
    this.#listResult(result, addresses, entry.address);
    if (hasOthers || unresolved.length === 0) this.#contact(addresses);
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

  #listResult({ listEntries }: SeedsResult, addresses: readonly Address[], own: Address): void {
    const isFirst = !this.#hasListed;
    const { expiryMs } = this.#options.seeds;
    this.#hasListed = true;
    this.#listProcesses(
      listEntries === undefined
        ? addresses.map((address) => ({ address, isEarlier: isFirst }))
        : listedProcesses(listEntries, own, { isFirst, expiryMs }),
    );
  }

  #listProcesses(listed: readonly ListedProcess[]): void {
    if (this.#instance.phase === 'stopped') return;
    this.#instance.host.call((protocol, env) => protocol.listProcesses(env, 'entries', listed));
  }

  #contact(addresses: readonly Address[]): void {
    const instance = this.#instance;
    const own = instance.self.address;
    const listed = new Set(addresses);
    const gone = this.#addresses.filter((address) => !listed.has(address));
    this.#addresses = addresses;
    const joining = this.#options.joining();
    if (joining !== undefined) return joining.handleReturnedSeeds([own, ...addresses]);
    if (instance.phase !== 'running') return;
    for (const address of [own, ...instance.liveAddresses()]) listed.delete(address);
    const first = (this.#calls * STRANGERS_MAX) % Math.max(1, listed.size);
    const strangers = [...listed, ...listed].slice(
      first,
      first + Math.min(listed.size, STRANGERS_MAX),
    );
    instance.command('reseed', (protocol, env) => {
      if (gone.length > 0) protocol.forgetSeeds(gone);
      if (strangers.length > 0) protocol.join(env, strangers);
    });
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

  #handleFailure(error: HearsayError): void {
    this.#list?.handleFailure(error.message);
    // Renewals from before an outage no longer show that a process runs.
    if (this.#list?.addresses().length === 0) this.#listProcesses([]);
    const joining = this.#options.joining();
    if (joining !== undefined) return joining.handleSeedsFailure(error);
    this.#warn(`${error.message}; this node keeps its current members and will retry`);
  }

  #warn(text: string): void {
    if (this.#warnings.add(this.#platform.now()) === 0) return;
    this.#hasWarned = true;
    this.#options.logger.warn(text);
  }

  /** Waits for the last call, which could otherwise store the entry again. */
  async #stop(): Promise<void> {
    this.#isOver = true;
    this.#cancelNext();
    const abortCall = this.#abortCall;
    if (this.#options.seeds.remove !== undefined && this.#entry !== undefined) {
      await this.#remove(this.#entry, this.#pending);
    }
    abortCall();
  }

  async #remove(entry: Entry, after?: Promise<void>): Promise<void> {
    try {
      await this.#withLimit(REMOVE_MS_MAX, async (signal) => {
        await after;
        if (!signal.aborted) await this.#options.seeds.remove?.({ ...entry, signal });
      });
    } catch (error) {
      if (this.#addresses.length === 0) return; // The failed join has reported the cause.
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
/** Listed addresses without a member that are contacted after one call. */
const STRANGERS_MAX = 32;
const WARNING_INTERVAL_MS = 60_000;
