import { UsageError } from '../errors.ts';
import type { Random } from '../random.ts';
import { latency, type Latency, type LatencyModel } from './latency.ts';

/** Latencies within and between zones, equal in both directions. */
export interface ZoneLatency {
  readonly type: 'zones';
  /** Latency within a zone. Machines with no zone are treated as one extra zone. */
  readonly within: LatencyModel;
  /** Latency between different zones. */
  readonly between: LatencyModel;
  /** Overrides for specific pairs of zones. Pair a zone with itself to set its internal latency. */
  readonly pairs?: readonly {
    readonly zones: readonly [string, string];
    readonly latency: LatencyModel;
  }[];
}

/** Zone of all places without one. */
export const NO_ZONE = '';

/** Samples latencies by the zones of sender and receiver. */
export class ZoneLatencySampler {
  readonly #within: Latency;
  readonly #between: Latency;
  readonly #pairs = new Map<string, Map<string, Latency>>();

  constructor(model: ZoneLatency) {
    this.#within = latency(model.within);
    this.#between = latency(model.between);
    for (const { zones, latency: pair } of model.pairs ?? []) {
      const [first, second] = zones;
      if (this.#pairs.get(first)?.has(second) === true) {
        throw new UsageError(
          'BAD_OPTION',
          `latency: the zones ${first} and ${second} are listed twice`,
        );
      }
      const distribution = latency(pair);
      this.#set(first, second, distribution);
      this.#set(second, first, distribution);
    }
  }

  sampleMs(from: string, to: string, random: Random): number {
    const pair = this.#pairs.get(from)?.get(to);
    return (pair ?? (from === to ? this.#within : this.#between))(random);
  }

  #set(from: string, to: string, distribution: Latency): void {
    const known = this.#pairs.get(from) ?? new Map<string, Latency>();
    this.#pairs.set(from, known.set(to, distribution));
  }
}
