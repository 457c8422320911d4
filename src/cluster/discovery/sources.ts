/** Connects one instance of a node with its sources. */
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import type { DiscoveryPlan } from '../../membership/joining/discovery.ts';
import type { Logger } from '../events/logger.ts';
import type { NodeInstance } from '../node-instance.ts';
import { OPTION_DEFAULTS, type ClusterOptions } from '../options/join-cluster-options.ts';
import type { Platform } from '../platform.ts';
import { FunctionSource } from './function-source.ts';
import { GivenSeeds } from './given-seeds.ts';
import { Poller } from './poller.ts';
import type { Source, SourceListener } from './source.ts';

interface SourceNode {
  readonly platform: Platform;
  readonly options: ClusterOptions;
  /** The option, and those of later `join` calls. */
  readonly seeds: ReadonlySet<string>;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  readonly joining: () => SourceListener | undefined;
}

export class Sources {
  readonly #node: SourceNode;
  readonly #instance: NodeInstance;
  readonly #function: FunctionSource | undefined;
  readonly #pollers: Poller[] = [];
  /** Created with the first seed. */
  #seeds: Poller | undefined;

  constructor(node: SourceNode, instance: NodeInstance) {
    const { joining, logger, options, platform } = node;
    this.#node = node;
    this.#instance = instance;
    this.#function =
      options.seedsFunction &&
      new FunctionSource(platform, instance, {
        seeds: options.seedsFunction,
        cluster: options.cluster ?? OPTION_DEFAULTS.cluster,
        referee: options.referee,
        staleMs: options.seedsStaleMs,
        intervalMs: this.#intervalMs,
        timeoutMs: options.joinTimeoutMs,
        logger,
        joining,
      });
    instance.beforeClosed = async () => {
      await Promise.all(this.#pollers.map(async (poller) => poller.close()));
    };
  }

  /** The processes that locks must know. */
  get processes(): ProcessList | NoProcessList | undefined {
    return this.#function?.processes ?? this.#node.platform.processes;
  }

  start(plan: Omit<DiscoveryPlan, 'sources'>): void {
    const { platform, seeds } = this.#node;
    if (seeds.size > 0) this.#addSeeds();
    if (this.#function !== undefined) this.#add(this.#function);
    for (const source of platform.sources?.() ?? []) this.#add(source);
    const sources = this.#pollers.map(({ source }) => source.name);
    this.#instance.command('join', (protocol, env) => {
      protocol.startDiscovery(env, { ...plan, sources });
    });
    this.#instance.host.on(({ type }) => {
      if (type !== 'list-requested') return;
      for (const poller of this.#pollers) if (poller.source.isCheap) poller.readAfter(0);
    });
    for (const poller of this.#pollers) poller.start();
  }

  /** Call it when the seeds have changed. */
  readSeeds(): void {
    (this.#seeds ?? this.#addSeeds()).readAfter(0);
  }

  get #intervalMs(): number {
    return this.#node.options.resolveIntervalMs ?? OPTION_DEFAULTS.resolveIntervalMs;
  }

  #addSeeds(): Poller {
    const { joining, logger, options, platform, seeds } = this.#node;
    const { processes } = this;
    const isComplete = processes !== undefined && !('refusal' in processes) && !processes.isFixed;
    const isList = platform.isDiscovering === true || options.seedsStaleMs !== undefined;
    const pace = { isList, isFixed: !isComplete, intervalMs: this.#intervalMs };
    const source = new GivenSeeds(platform, this.#instance, { ...pace, seeds, logger, joining });
    return (this.#seeds = this.#add(source));
  }

  #add(source: Source): Poller {
    this.#pollers.push(new Poller(this.#node.platform, this.#instance, source));
    return this.#pollers.at(-1)!;
  }
}
