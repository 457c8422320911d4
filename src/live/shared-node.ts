/** The node of `shareCluster` and of the cache handler of Next.js, with its setups. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Cluster } from '../cluster/cluster.ts';
import type { Platform } from '../cluster/platform.ts';
import { badArgument } from '../core/arguments.ts';
import { definedOnly } from '../core/defined-only.ts';
import { describeError } from '../core/logger.ts';
import { runningSetup } from '../membership/api/subscription.ts';
import { createNode, joinNode } from './create-node.ts';
import type { LiveCluster } from './live-cluster.ts';
import { detach } from './net/async-context.ts';
import { isTestProcess } from './reload-warning.ts';
import type { ClusterSetup, ShareOptions } from './share-options.ts';
import { StrayListeners } from './stray-listeners.ts';

/**
 * Returns the node of this process. It is global, because each bundle can have a copy of this file.
 *
 * @param defaults options of a new node that other calls need not repeat
 */
export function sharedNode(options: ShareOptions, defaults: NodeDefaults = {}): SharedNode {
  const globals = globalThis as Record<symbol, SharedNode | undefined>;
  const shared = globals[SHARED];
  if (shared === undefined || shared.isOver)
    return (globals[SHARED] = new SharedNode(options, defaults));
  shared.compare(options);
  return shared;
}

type NodeDefaults = Pick<ShareOptions, 'logger'> & Pick<Platform, 'startsAlone'>;

interface SetupRun {
  readonly setup: ClusterSetup;
  readonly controller: AbortController;
  readonly done: Promise<void>;
}

export class SharedNode {
  readonly node: LiveCluster;
  /** True if somebody joins it again after a failure, so that no new node may replace it. */
  isKept = false;
  readonly #options: ShareOptions;
  readonly #runs = new Map<string, SetupRun>();
  readonly #strays = new StrayListeners((text) => this.node.warnOnce(text));
  #joining: Promise<void> | undefined;

  constructor(options: ShareOptions, { startsAlone, ...defaults }: NodeDefaults) {
    this.#options = options;
    this.node = createNode({ ...defaults, ...definedOnly(options) }, startsAlone);
    const { cluster } = this.node;
    cluster.on('joined', async () => {
      if (this.#runs.size > 0) await cluster['loaded'].then(() => this.#restore());
    });
    // Later, so that the listeners of a setup get this event, too.
    cluster.on('closed', () =>
      queueMicrotask(() => {
        for (const { controller } of this.#runs.values()) controller.abort();
      }),
    );
  }

  get isOver(): boolean {
    return !this.isKept && this.node.cluster.phase === 'stopped';
  }

  /**
   * Refuses options that would select another cluster if the modules were loaded in another order.
   * Another name or other tags only give a warning, because each evaluation may compute them anew.
   */
  compare(options: ShareOptions): void {
    for (const name of Object.keys({ ...this.#options, ...options }) as (keyof ShareOptions)[]) {
      if (name === 'logger') continue;
      const [first, later] = [this.#options[name], options[name]];
      const advice =
        'pass the same options to every shareCluster and createCacheHandler call, and restart';
      if ((first === undefined) !== (later === undefined)) {
        throw badArgument(
          name,
          `all calls in a process share one node, but only some set this option: ${advice}`,
        );
      }
      if (name === 'referee' || JSON.stringify(first) === JSON.stringify(later)) continue;
      const text = `the shared node already runs with another value: ${advice}`;
      if (name !== 'name' && name !== 'tags') throw badArgument(name, text);
      this.node.warnOnce(`${name}: ${text}`);
    }
  }

  async join(): Promise<void> {
    if (this.node.cluster.phase === 'stopped') {
      this.#joining ??= joinNode(this.node, this.#options).finally(
        () => (this.#joining = undefined),
      );
    }
    return this.#joining;
  }

  /** In production each bundle has the same code, so a replacement would only interrupt work. */
  async setUp(key: string, setup: ClusterSetup): Promise<void> {
    const last = this.#runs.get(key);
    const isFinal = process.env['NODE_ENV'] === 'production';
    if (isFinal && last?.controller.signal.aborted === false) return last.done;
    if (!isFinal && !isTestProcess()) runningSetup.outside = (what) => this.#strays.follow(what);
    if (last?.controller.signal.aborted === false) this.#strays.reloads++;
    const controller = new AbortController();
    // The module may be evaluated for a request, whose context the setup must not keep.
    const done = detach(async () => {
      last?.controller.abort();
      await runSetup(setup, this.node.cluster, controller);
    });
    this.#runs.set(key, { setup, controller, done });
    return done;
  }

  /** Repeats the setups that ended when the node stopped. */
  #restore(): void {
    for (const [key, { setup, controller }] of this.#runs) {
      if (!controller.signal.aborted) continue;
      this.setUp(key, setup).catch((error: unknown) => {
        this.node.warnOnce(`shareCluster: ${key} failed after rejoining: ${describeError(error)}`);
      });
    }
  }
}

async function runSetup(
  setup: ClusterSetup,
  cluster: Cluster,
  controller: AbortController,
): Promise<void> {
  const { signal } = controller;
  runningSetup.signal ??= () =>
    unfinished.has(context.getStore()) ? context.getStore() : undefined;
  unfinished.add(signal);
  try {
    await context.run(signal, setup, cluster, signal);
  } catch (error) {
    if (signal.aborted) return; // Newer code has taken its place.
    controller.abort();
    throw error;
  } finally {
    unfinished.delete(signal);
    if (unfinished.size === 0) context.disable();
  }
}

/** Follows a setup through its `await`s. It is off otherwise, because it slows every promise. */
const context = new AsyncLocalStorage<AbortSignal>();
const unfinished = new Set<AbortSignal | undefined>();
const SHARED = Symbol.for('hearsay/shared');
