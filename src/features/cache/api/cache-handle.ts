/** One cache on the current instance of a node, and what its reads and writes share. */
import { UsageError } from '../../../core/index.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import type { PendingCalls } from '../../kit/pending-calls.ts';
import type { CallEnded, Clocks } from '../env.ts';
import type { LocalCache } from '../local-cache.ts';
import { VALUE_BYTES_MAX, type Value } from '../messages.ts';
import type { CacheFeature } from '../protocol.ts';
import { Entry, memoryOf } from '../store.ts';
import { formOf, type CacheSettings } from './options.ts';
import { encode } from './value.ts';

/** What the caches of a node share. */
export interface CacheContext {
  readonly handle: FeatureHandle<CacheFeature>;
  readonly calls: PendingCalls<CacheFeature, CallEnded>;
  /** Warns at intervals for each cause. */
  warn(cause: string, text: string): void;
}

/** The cache on the current instance of the node. */
interface Opened {
  readonly feature: CacheFeature;
  readonly local: LocalCache;
  /** The clocks of the protocol minus those of the platform. */
  readonly offsets: Clocks;
}

export class CacheHandle {
  readonly name: string;
  readonly options: CacheSettings;
  readonly context: CacheContext;
  readonly node: CacheContext['handle']['node'];
  readonly counts = {
    hits: 0,
    misses: 0,
    loads: 0,
    failedLoads: 0,
    staleReads: 0,
    invalidations: 0,
    unconfirmed: 0,
  };
  opened: Opened | undefined;

  constructor(name: string, options: CacheSettings, context: CacheContext) {
    this.name = name;
    this.options = options;
    this.context = context;
    this.node = context.handle.node;
    this.open();
    this.node.events.on('instance-ended', () => (this.opened = undefined));
  }

  /** Returns undefined unless the node has joined and runs. */
  open(): Opened | undefined {
    if (!this.node.isUsable) return undefined;
    const { bytesMax, staleOnErrorMs: staleMs } = this.options;
    return (this.opened ??= this.context.handle.command('cache', (feature, env) => {
      const { now, wallMs } = this.clocks(NO_OFFSETS);
      const offsets = { now: env.now - now, wallMs: env.wallMs - wallMs };
      const local = feature.open(env, this.name, { bytesMax, staleMs }, formOf(this.options));
      return { feature, local, offsets };
    }));
  }

  /** Returns an entry that a call may use at once. */
  entry(key: string): Entry | undefined {
    // Other members send no invalidations to a node that has announced its leave.
    if (this.opened === undefined || !this.context.handle.isRunning) return undefined;
    const { feature, local, offsets } = this.opened;
    return feature.hit(this.clocks(offsets), local, key);
  }

  clocks(offsets: Clocks): Clocks {
    const { platform } = this.node;
    const now = platform.now();
    return { now: now + offsets.now, wallMs: (platform.wallMs?.() ?? now) + offsets.wallMs };
  }

  /**
   * Returns undefined if the value clearly exceeds `limitBytes`.
   *
   * @throws UsageError VALUE_UNUSABLE, or the error of the serializer
   */
  encode(key: string, content: unknown, limitBytes: number): Value | undefined {
    const { serializer } = this.options;
    const data =
      serializer && content !== undefined && content !== null
        ? serializer.serialize(content)
        : content;
    if (data === undefined && content !== undefined)
      throw new UsageError(
        'VALUE_UNUSABLE',
        `${this.describe(key)}: serialize() returned undefined, but must return the data to cache`,
      );
    // Serializers such as `node:v8` return a Buffer, which takes less space as plain bytes.
    const isBytes = serializer && data instanceof Uint8Array;
    const plain = isBytes ? new Uint8Array(data.buffer, data.byteOffset, data.length) : data;
    return encode(this.describe(key), plain, limitBytes);
  }

  /** Turns decoded data into the value of the program. */
  revive(data: unknown): unknown {
    const { serializer } = this.options;
    return serializer && data !== undefined && data !== null ? serializer.deserialize(data) : data;
  }

  /** Says which limit a value exceeds, if any. */
  excessOf(key: string, value: Value | undefined, tags: readonly string[]): string | undefined {
    if (value === undefined) return `${this.describe(key)}: its value exceeds ${SHARED_LIMIT}`;
    const entry = new Entry(value, tags, 0, 0);
    const fits = memoryOf(key, entry) <= this.options.bytesMax;
    if (fits && entry.bytes <= VALUE_BYTES_MAX) return undefined;
    const limit = fits ? SHARED_LIMIT : 'bytesMax';
    return `${this.describe(key)}: its value of ${entry.bytes} bytes exceeds ${limit}`;
  }

  describe(key: string): string {
    return `cache "${this.name}", key "${key.length > 80 ? `${key.slice(0, 79)}…` : key}"`;
  }
}

const NO_OFFSETS: Clocks = { now: 0, wallMs: 0 };
const SHARED_LIMIT = 'the 1 MiB limit for sharing between members';
