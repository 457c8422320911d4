/**
 * One large value is sent from its author to readers over links of limited bandwidth, while small
 * keys are written. Measures the time for the value, and the delay of the small keys.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import { hearsay } from '../../../cluster/protocol/index.ts';
import { hearsayConfig } from '../../../membership/contract/config.ts';
import { addressOf, Simulation } from '../../../sim/simulation.ts';
import { largeBytes } from '../../designs/hearsay/large-bytes.ts';
import { milliseconds, quantile, sorted } from '../../basics/statistics.ts';

export interface LargeValueOptions {
  /** Number of members, excluding the writer. */
  readonly readers: number;
  /** 0: no large value, for comparison. */
  readonly valueBytes: number;
  readonly bitsPerSecond: number;
  /** One-way latency. */
  readonly latencyMs: number;
  readonly seed: number;
}

export interface LargeValueResult extends LargeValueOptions {
  /** Time from the write until each reader has the value: median and last; null if over 300 s. */
  readonly wholeMs: { readonly p50: number; readonly max: number } | null;
  /** Time from the write of a small key until another member has it, over all keys and members. */
  readonly keysMs: { readonly p50: number; readonly p95: number; readonly max: number };
  /** Bytes sent by all nodes ÷ (readers × size of the value). */
  readonly copies: number;
}

const KEYS = 100;
/** Short, so that all keys are written while the value is being sent. */
const KEY_INTERVAL_MS = 15;
const WARM_UP_MS = 10_000;
const WAIT_MS_MAX = 300_000;

export function largeValue(options: LargeValueOptions): LargeValueResult {
  const { bitsPerSecond, latencyMs, readers, seed, valueBytes } = options;
  const world = new Simulation({
    design: hearsay,
    seed,
    network: {
      latency: { type: 'constant', ms: latencyMs },
      loss: 0,
      bandwidth: { bitsPerSecond },
    },
  });
  const size = readers + 1;
  for (let i = 0; i < size; i++) {
    world.add(`n${i}`, hearsayConfig({ name: `n${i}`, seeds: [addressOf(0)] }));
  }
  world.runUntil(() => world.hosts.every(({ protocol }) => protocol.live === size), WAIT_MS_MAX);
  world.run(WARM_UP_MS);
  const bytesBefore = world.counters.bytes;
  const startMs = world.now;
  const writtenMs = new Map<string, number>();
  const keysMs: number[] = [];
  const wholeMs: number[] = [];
  for (const host of world.hosts) {
    host.on((event) => {
      if (event.type !== 'state-changed') return;
      const sinceMs = writtenMs.get(event.key);
      if (event.key === LARGE && host.name !== 'n0') wholeMs.push(world.now - startMs);
      else if (sinceMs !== undefined && event.name !== host.name) keysMs.push(world.now - sinceMs);
    });
  }
  const set = (node: number, key: string, bytes: Uint8Array): void => {
    world.hosts[node]!.call(({ data }, env) => data.set(env, key, { kind: 'bytes', bytes }));
  };
  if (valueBytes > 0) set(0, LARGE, largeBytes(valueBytes, seed));
  const random = new Xoshiro128(seed, 'keys');
  for (let i = 0; i < KEYS; i++) {
    world.run(KEY_INTERVAL_MS);
    writtenMs.set(`k${i}`, world.now);
    set(random.below(size), `k${i}`, Uint8Array.of(i));
  }
  const isDone = (): boolean =>
    keysMs.length === KEYS * readers && (valueBytes === 0 || wholeMs.length === readers);
  world.runUntil(isDone, WAIT_MS_MAX);
  const [keys, whole] = [sorted(keysMs), sorted(wholeMs)];
  return {
    ...options,
    wholeMs:
      whole.length < readers
        ? null
        : { p50: milliseconds(quantile(whole, 0.5)), max: milliseconds(whole.at(-1)!) },
    keysMs: {
      p50: milliseconds(quantile(keys, 0.5)),
      p95: milliseconds(quantile(keys, 0.95)),
      max: keys.length < KEYS * readers ? Infinity : milliseconds(keys.at(-1)!),
    },
    copies: valueBytes === 0 ? 0 : (world.counters.bytes - bytesBefore) / (readers * valueBytes),
  };
}

const LARGE = 'large';
