import type {
  HearsayHost,
  NodeInstanceOptions,
  Platform,
  ResolvedSeeds,
} from '../../cluster/platform.ts';
import { PORT_DEFAULT } from '../../cluster/options/join-cluster-options.ts';
import { type Address, formatAddress, isLoopback, parseHostPort } from '../../core/index.ts';
import type { WatchPort } from '../../features/missing/api.ts';
import type { PortState } from '../transport/port-state.ts';
import type { Machine } from './machine.ts';
import type { NormalizedOptions } from './node-options.ts';
import { DISCOVERED_SEED, SeedList, type Registry } from './process-lists.ts';
import type { ProgramRun } from './program-run.ts';
import type { SimulatedNodeInstance } from './simulated-node-instance.ts';
import { watchSimulatedPort } from './simulated-port-watch.ts';

/** Resolves the name of a machine to its IP address. */
type FindHost = (name: string) => string | undefined;

/** How the nodes of a world find each other. */
export interface WorldNames {
  readonly findHost: FindHost;
  readonly registry: Registry;
  /** Number of running processes that haven't joined a cluster. */
  readonly countStarting: () => number;
}

/** Simulated network, names and time for one `joinCluster` of one run of a program. */
export class SimulatedPlatform implements Platform {
  readonly processes: Platform['processes'];
  readonly startsLocks: boolean;
  readonly missingWaitMs: number | undefined;
  readonly #machine: Machine;
  readonly #run: ProgramRun;
  readonly #options: NormalizedOptions;
  readonly #names: WorldNames;
  /** Result of the last `resolve`, by seed. */
  readonly #resolved = new Map<string, readonly Address[]>();
  #host: SimulatedNodeInstance | undefined;

  constructor(machine: Machine, run: ProgramRun, options: NormalizedOptions, names: WorldNames) {
    this.#machine = machine;
    this.#run = run;
    this.#options = options;
    this.#names = names;
    this.processes = this.#createList();
    this.startsLocks = options.isDiscovering;
    this.missingWaitMs = options.missingWaitMs;
  }

  get hasSavedData(): boolean {
    return this.#options.dataDir !== undefined;
  }

  /** Saves a durable record that no node reads, so that a crash cannot cut the one before. */
  get syncDisk(): Platform['syncDisk'] {
    if (!this.hasSavedData) return undefined;
    return async () => this.#host?.call((_, env) => env.save(Uint8Array.of(0), true));
  }

  async open(instanceStart: NodeInstanceOptions): Promise<HearsayHost> {
    if (!this.#run.isAlive) return new Promise(() => {});
    this.#host = this.#machine.open(this.#run, this.#options, instanceStart);
    if (this.#isRegistered) {
      this.#names.registry.add(this.#host, this.#options.cluster);
      this.after(0, () => this.#followEntries(this.#host!)); // The node has started by then.
    }
    return this.#host;
  }

  async resolve(seeds: readonly string[]): Promise<ResolvedSeeds> {
    const addresses: Address[] = [];
    const unresolved: { seed: string; why: string }[] = [];
    for (const seed of seeds) {
      const isFirst = seed === DISCOVERED_SEED && this.#host?.address === undefined;
      const isInCrowd = isFirst && this.#names.countStarting() > CROWD;
      const found = isInCrowd ? await this.#firstContacts() : this.#addressesOf([seed]);
      addresses.push(...found);
      if (found.length > 0) this.#resolved.set(seed, found);
      // Discovery finds nobody for the first process, which is no fault.
      else if (seed !== DISCOVERED_SEED) unresolved.push({ seed, why: 'no machine has this name' });
    }
    return { addresses, unresolved };
  }

  /** Resolves the seeds at intervals, because machines can change their addresses. */
  watch(
    seeds: () => readonly string[],
    found: (addresses: readonly Address[]) => void,
  ): () => void {
    const everyMs = this.#options.resolveIntervalMs;
    let known = seeds()
      .flatMap((seed) => this.#resolved.get(seed) ?? [])
      .join();
    const check = (): void => {
      const addresses = this.#addressesOf(seeds());
      if (addresses.join() !== known) found(addresses);
      known = addresses.join();
      stop = this.after(everyMs, check);
    };
    let stop = this.after(everyMs, check);
    return () => stop();
  }

  readonly watchPort: WatchPort = (address, report) => {
    const connectMsMax = this.#options.config.probeTimeoutMs / 2;
    return watchSimulatedPort(this.#run, () => this.#portState(address), connectMsMax, report);
  };

  wrapPromise<T>(promise: Promise<T>): Promise<T> {
    return this.#run.promise(promise);
  }

  now(): number {
    return this.#run.now();
  }

  wallMs(): number {
    return this.now() + (this.#host?.wallSkewMs ?? 0);
  }

  after(delayMs: number, callback: () => void): () => void {
    return this.#run.after(delayMs, callback);
  }

  get #isRegistered(): boolean {
    return this.#options.seeds.includes(DISCOVERED_SEED);
  }

  /**
   * As on a real machine, a node in a crowd asks the oldest few, and one that finds nobody is its
   * own seed, so it starts the cluster. Later lookups return all nodes.
   */
  async #firstContacts(): Promise<Address[]> {
    const earlier = this.#names.registry.addressesOf(this.#options.cluster);
    if (earlier.length > 0) return earlier.slice(0, FIRST_CONTACTS_MAX);
    await Promise.resolve(); // The node opens right after its first lookup has started.
    return [this.#host?.address ?? []].flat();
  }

  #followEntries(host: SimulatedNodeInstance): void {
    const poll = (): void => {
      if (host.address !== undefined) this.after(this.#options.resolveIntervalMs, poll);
      this.#readEntries(host);
    };
    host.on(({ type }) => {
      if (type === 'list-requested') this.#readEntries(host);
    });
    poll();
  }

  /** Stands for the table of a referee, which shows a process behind a firewall that rejects. */
  #readEntries(host: SimulatedNodeInstance): void {
    const { cluster } = this.#options;
    if (host.address === undefined) return;
    const entries = this.#names.registry.entriesOf(cluster, String(this.now()), host);
    this.after(READ_MS, () => {
      if (host.address === undefined) return;
      host.call((protocol, env) => protocol.listProcesses(env, 'entries', entries));
    });
  }

  #portState(address: Address): PortState {
    if (!this.#isRegistered) return this.#host!.portState(address);
    // The registry stands for all signs that a process runs, so it also finds an unreachable one.
    return this.#names.registry.runsAt(address, this.#options.cluster) ? 0 : 'refused';
  }

  #createList(): Platform['processes'] {
    const { cluster, seeds, seedsStaleMs } = this.#options;
    if (this.#isRegistered) return this.#names.registry.listOf(cluster, seedsStaleMs);
    if (seeds.length === 0) return undefined;
    const resolve = (): (Address | undefined)[] => seeds.map((seed) => this.#addressOf(seed));
    return new SeedList(resolve, () => this.#host?.address, seedsStaleMs);
  }

  #addressesOf(seeds: readonly string[]): Address[] {
    return seeds.flatMap((seed) =>
      seed === DISCOVERED_SEED
        ? this.#names.registry.addressesOf(this.#options.cluster)
        : (this.#addressOf(seed) ?? []),
    );
  }

  #addressOf(seed: string): Address | undefined {
    const parts = parseHostPort(seed, PORT_DEFAULT);
    if (parts === undefined) return undefined;
    const { host, port } = parts;
    if (isLoopback(host) || host === 'localhost') return formatAddress(this.#machine.ip, port);
    return formatAddress(this.#names.findHost(host) ?? host, port);
  }
}

/** Fewer nodes that start together can afford to ask each other. */
const CROWD = 32;
/** The same as in `live/discovery/machine/stranger-turns.ts`. */
const FIRST_CONTACTS_MAX = 3;
/** A query in one data centre. So after a pause, the program runs before the list is current. */
const READ_MS = 2;
