/** The caches that a program has opened on one node. */
import { badArgument, checkName } from '../../../core/arguments.ts';
import { ReportLimit } from '../../../core/index.ts';
import { listedNames } from '../../../core/listed-names.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { PendingCalls } from '../../kit/pending-calls.ts';
import type { CallEnded } from '../env.ts';
import { CUT_OFF_MS } from '../freshness.ts';
import { CACHE_NAME_BYTES_MAX, CACHES_MAX } from '../messages.ts';
import type { CacheFeature } from '../protocol.ts';
import { Cache } from './cache.ts';
import type { CacheContext } from './cache-handle.ts';
import { DEFAULTS, settingsOf, type CacheOptions } from './options.ts';

export class Caches implements CacheContext {
  readonly handle: FeatureHandle<CacheFeature>;
  readonly calls: PendingCalls<CacheFeature, CallEnded>;
  readonly #byName = new Map<string, Cache>();
  readonly #warnings = new ReportLimit(WARNING_MS);

  constructor(cluster: object, handle: FeatureHandle<CacheFeature>) {
    byCluster.set(cluster, this.#byName);
    this.handle = handle;
    this.calls = new PendingCalls(handle, 'cache');
    handle.events.on(CALL_EVENTS, (event) => this.calls.resolve(event.id, event));
    handle.events.on('cache-cut-off', ({ isCutOff, silent }) => {
      if (!isCutOff) return handle.node.logger.info('cache: most members are responding again');
      const seconds = CUT_OFF_MS / 1000;
      const effect = `so entries are served for only ${seconds} s and loaders will run more often`;
      this.warn('cut off', `cache: no reply from ${listedNames(silent)}, ${effect}`);
    });
  }

  /** See `Cluster.cache`. */
  open(name: string, options: CacheOptions | undefined): Cache {
    const known = this.#byName.get(name);
    if (known === undefined) return this.#create(name, options ?? {});
    if (options === undefined) return known;
    const settings = settingsOf(name, options, known.options);
    for (const option of Object.keys(settings) as (keyof CacheOptions)[]) {
      if (settings[option] === known.options[option]) continue;
      // A module that is loaded again makes a new object.
      if (option === 'serializer' && known.options.serializer !== undefined) continue;
      const text =
        option === 'serializer'
          ? 'it is already open without a serializer'
          : `it is already open with ${option}: ${known.options[option]}`;
      throw badArgument(
        `cache "${name}"`,
        `${text}: pass the same options, or restart the process`,
      );
    }
    return known;
  }

  warn(cause: string, text: string): void {
    const { node } = this.handle;
    const count = this.#warnings.add(node.platform.now(), cause);
    if (count === 0) return;
    const line = count === 1 ? text : `${text} (${count} times)`;
    if (cause === 'cut off' || cause === 'unconfirmed') node.warnOfTimeout(line);
    else node.warn(line);
  }

  #create(name: string, options: CacheOptions): Cache {
    checkName('cache: name', name, CACHE_NAME_BYTES_MAX);
    if (this.#byName.size === CACHES_MAX)
      throw badArgument(
        'cache',
        `${CACHES_MAX} caches are already open: combine some, using key prefixes or tags`,
      );
    const cache = new Cache(name, settingsOf(name, options, DEFAULTS), this);
    this.#byName.set(name, cache);
    return cache;
  }
}

/** Returns the caches of a cluster, for its metrics. */
export function openCaches(cluster: object): Cache[] {
  return [...(byCluster.get(cluster)?.values() ?? [])];
}

const byCluster = new WeakMap<object, ReadonlyMap<string, Cache>>();
const CALL_EVENTS = ['cache-read', 'cache-load-due', 'cache-load-failed', 'cache-written'] as const;
/** A lasting problem takes one line a minute. */
const WARNING_MS = 60_000;
