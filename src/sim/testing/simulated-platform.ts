import type {
  HearsayHost,
  NodeInstanceOptions,
  Platform,
  ResolvedSeeds,
} from '../../cluster/platform.ts';
import { PORT_DEFAULT } from '../../cluster/options/join-cluster-options.ts';
import { type Address, formatAddress, isLoopback, parseHostPort } from '../../core/index.ts';
import type { Source } from '../../cluster/discovery/source.ts';
import type { PortState } from '../transport/port-state.ts';
import { createSimulatedContext, detach, keepContext } from './async-context.ts';
import type { Machine } from './machine.ts';
import type { NormalizedOptions } from './node-options.ts';
import { Registry, SeedList } from './process-lists.ts';
import type { ProgramRun } from './program-run.ts';
import type { SimulatedNodeInstance } from './simulated-node-instance.ts';
import { watchSimulatedPort } from './simulated-port-watch.ts';

/** Resolves the name of a machine to its IP address. */
type FindHost = (name: string) => string | undefined;

/** How the nodes of a world find each other. */
export interface WorldNames {
  readonly findHost: FindHost;
  /** By the name of the cluster. */
  readonly registries: Map<string, Registry>;
}

/** Simulated network, names and time for one `joinCluster` of one run of a program. */
export class SimulatedPlatform implements Platform {
  readonly processes: Platform['processes'];
  readonly isDiscovering: boolean;
  readonly #machine: Machine;
  readonly #run: ProgramRun;
  readonly #options: NormalizedOptions;
  readonly #names: WorldNames;
  readonly #registry: Registry | undefined;
  #host: SimulatedNodeInstance | undefined;

  constructor(machine: Machine, run: ProgramRun, options: NormalizedOptions, names: WorldNames) {
    this.#machine = machine;
    this.#run = run;
    this.#options = options;
    this.#names = names;
    if (options.isRegistered) {
      this.#registry = names.registries.get(options.cluster) ?? new Registry();
      names.registries.set(options.cluster, this.#registry);
    }
    this.processes = this.#createList();
    this.isDiscovering = options.isDiscovering;
  }

  get hasSavedData(): boolean {
    return this.#options.dataDir !== undefined;
  }

  get disk(): Platform['disk'] {
    const { dataDir: path, name } = this.#options;
    return path === undefined ? undefined : { id: `${this.#machine.diskId} ${path}`, name, path };
  }

  /** Saves a durable record that no node reads, so that a crash cannot cut the one before. */
  get syncDisk(): Platform['syncDisk'] {
    if (!this.hasSavedData) return undefined;
    return async () => this.#host?.call((_, env) => env.save(Uint8Array.of(0), true));
  }

  async open(instanceStart: NodeInstanceOptions): Promise<HearsayHost> {
    if (!this.#run.isAlive) return new Promise(() => {});
    const awaitsSeeds = instanceStart.awaitsSeeds || this.#registry !== undefined;
    this.#host = this.#machine.open(this.#run, this.#options, { ...instanceStart, awaitsSeeds });
    this.#registry?.add(this.#host);
    return this.#host;
  }

  async resolve(seeds: readonly string[]): Promise<ResolvedSeeds> {
    const unknown = seeds.filter((seed) => this.#addressOf(seed) === undefined);
    return {
      addresses: seeds.flatMap((seed) => this.#addressOf(seed) ?? []),
      unresolved: unknown.map((seed) => ({ seed, why: 'no machine has this name' })),
    };
  }

  sources(): Source[] {
    const wait = async (): Promise<void> =>
      new Promise((resolve) => void this.after(READ_MS, resolve));
    return this.#registry ? [this.#registry.sourceFor(this.#host!, wait)] : [];
  }

  readonly watchPort: Platform['watchPort'] = (address, report) => {
    const connectMsMax = this.#options.config.probeTimeoutMs / 2;
    return watchSimulatedPort(this.#run, () => this.#portState(address), connectMsMax, report);
  };

  readonly createContext = createSimulatedContext;
  readonly detach = detach;
  readonly keepContext = keepContext;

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
    return this.#run.after(delayMs, () => detach(callback));
  }

  #portState(address: Address): PortState {
    if (this.#registry === undefined) return this.#host!.portState(address);
    // The registry stands for all signs that a process runs, so it also finds an unreachable one.
    return this.#registry.runsAt(address) ? 0 : 'refused';
  }

  #createList(): Platform['processes'] {
    const { seeds, seedsStaleMs } = this.#options;
    if (this.#registry !== undefined) return this.#registry.listOf(seedsStaleMs);
    if (seeds.length === 0) return undefined;
    const resolve = (): (Address | undefined)[] => seeds.map((seed) => this.#addressOf(seed));
    return new SeedList(resolve, () => this.#host?.address, seedsStaleMs);
  }

  #addressOf(seed: string): Address | undefined {
    const parts = parseHostPort(seed, PORT_DEFAULT);
    if (parts === undefined) return undefined;
    const { host, port } = parts;
    if (isLoopback(host) || host === 'localhost') return formatAddress(this.#machine.ip, port);
    return formatAddress(this.#names.findHost(host) ?? host, port);
  }
}

/** So after a pause, the program runs before the list is current. */
const READ_MS = 2;
