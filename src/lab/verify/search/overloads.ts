/**
 * Throttled members and shared slow cores, in a quarter of the seeds of a search. They have a
 * separate random stream, so the rest of a seed's scenario stays the same.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import type { CpuModel } from '../../../sim/cpu/cpu-model.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { Choices, type TimeSpan } from '../../basics/scenario-choices.ts';

export interface OverloadOptions {
  readonly seed: number;
  /** Default: true in a quarter of the seeds, and in all from {@link OVERLOADED_SEEDS_FROM}. */
  readonly hasOverloads?: boolean | undefined;
}

/** Where in a scenario overloads may happen. */
export interface OverloadPlace {
  /** Nodes that may be throttled. */
  readonly names: readonly string[];
  /** Those of them that others depend on, such as seeds. */
  readonly central: readonly string[];
  /** Every throttle begins and ends within it. */
  readonly span: TimeSpan;
  /** Moments that a throttle often covers, such as a mass start or another fault. */
  readonly momentsMs: readonly number[];
  /** True if the other nodes must stay healthy, so that they can't share slow cores. */
  readonly sparesOthers?: boolean;
}

/** Lets a search run only seeds with overloads. */
export const OVERLOADED_SEEDS_FROM = 1_000_000_000;

/** Returns undefined for a seed without overloads. */
export function overloadsOf({ seed, hasOverloads }: OverloadOptions): Overloads | undefined {
  const overloads = new Overloads(new Xoshiro128(seed, 'overloads'));
  const isDrawn = overloads.chance(SHARE) || seed >= OVERLOADED_SEEDS_FROM;
  return (hasOverloads ?? isDrawn) ? overloads : undefined;
}

export class Overloads extends Choices {
  /** Adds a CPU model and throttles to a scenario. */
  addTo(scenario: Scenario, place: OverloadPlace): Scenario {
    const cpu = place.sparesOthers === true ? {} : this.cpu(nodesOf(scenario).length);
    const faults = [...scenario.faults, ...this.#throttles(place, cpu)];
    return { ...scenario, cpu, faults: faults.sort((a, b) => a.atMs - b.atMs) };
  }

  /**
   * A core each, or one or two slow cores for all. A model lasts for the whole run, so those are
   * fast enough for an idle cluster, and only bursts overload them.
   */
  cpu(nodes: number): CpuModel {
    if (!this.chance(SHARED_CORES)) return {};
    const cores = this.between(1, 2);
    const speed = (nodes * this.pick(SHARED_QUOTAS)) / cores;
    return { cores, speed: Math.min(1, Math.max(SPEED_MIN, speed)) };
  }

  /** On a slow core, the share is larger, so that the process computes at the same rate. */
  quota({ speed = 1 }: CpuModel): number {
    return Math.min(QUOTA_MAX, this.pick(QUOTAS) / speed);
  }

  /** One central member, all of those, a minority, or everyone. */
  victims<T>(all: readonly T[], central: readonly T[]): readonly T[] {
    const minority = this.pickSome(all, 1 + this.below(Math.max(1, (all.length - 1) >> 1)));
    const drawn = this.pick([this.pickSome(central, 1), central, minority, all, all]);
    return drawn.length > 0 ? drawn : minority;
  }

  durationMs(): number {
    return this.between(DURATION_MS_MIN, this.pick(DURATIONS_MS_MAX));
  }

  /** Time by which a throttle precedes the moment that it covers. */
  leadMs(durationMs: number): number {
    return this.below(Math.min(durationMs, this.pick(LEADS_MS_MAX)));
  }

  #throttles(place: OverloadPlace, cpu: CpuModel): ScenarioFault[] {
    const [fromMs, untilMs] = place.span;
    const momentsMs = place.momentsMs.filter((ms) => ms >= fromMs && ms < untilMs);
    const spans = Array.from({ length: this.between(1, OVERLOADS_MAX) }, (): TimeSpan => {
      const forMs = this.durationMs();
      const isAimed = momentsMs.length > 0 && this.chance(AIMED);
      const drawnMs = isAimed
        ? this.pick(momentsMs) - this.leadMs(forMs)
        : this.between(fromMs, untilMs - 1);
      const atMs = Math.max(fromMs, drawnMs);
      return [atMs, Math.min(untilMs, atMs + forMs)];
    });
    // A node has one quota at a time, so overlapping throttles would end each other.
    const endsMs = new Map<string, number>();
    const faults: ScenarioFault[] = [];
    for (const [atMs, endMs] of spans.sort(([a], [b]) => a - b)) {
      const quota = this.quota(cpu);
      for (const node of this.victims(place.names, place.central)) {
        if (atMs <= (endsMs.get(node) ?? -1)) continue;
        endsMs.set(node, endMs);
        faults.push({ atMs, type: 'throttle', node, quota });
        faults.push({ atMs: endMs, type: 'throttle', node, quota: 1 });
      }
    }
    return faults;
  }
}

/** Fraction of the seeds that have overloads. */
const SHARE = 0.25;
export const OVERLOADS_MAX = 3;
/** Fraction of overloads that cover a given moment. */
const AIMED = 0.75;
/** Shares of a core. The lowest is about the load of an idle member. */
const QUOTAS = [0.002, 0.005, 0.01, 0.02, 0.05, 0.2];
/** A quota of 1 would end the throttle. */
const QUOTA_MAX = 0.9;
/** Fraction of the seeds with overloads in which all nodes share slow cores. */
const SHARED_CORES = 0.3;
/** Each node's part of the shared cores, as a share of a core of speed 1. */
const SHARED_QUOTAS = [0.02, 0.05];
const SPEED_MIN = 0.05;
const DURATION_MS_MIN = 300;
/** Shorter than a suspicion, longer than a lease, and longer than a connection's timeout. */
const DURATIONS_MS_MAX = [3000, 15_000, 60_000];
/** The moment comes before the members have noticed the overload, or after. */
const LEADS_MS_MAX = [50, 1000, 10_000];
