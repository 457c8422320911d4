import { isLive, Xoshiro128, type Peer, type Random } from '../../core/index.ts';
import { endsNode } from '../../sim/scenario/running-nodes.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioNode } from '../../sim/scenario/scenario.ts';
import { mean, milliseconds } from '../basics/statistics.ts';
import { sampleBelow } from '../designs/draw-peers.ts';

/** Samples of a run. Errors differ more between moments than between lists. */
const SAMPLES = 400;
const CURVE_POINTS = 100;
/** Entries that a sample reads from each group of lists; at least one list. */
const SAMPLE_ENTRIES = 2000;
/** Covers a join. The few lists that are this new lack the most, so each sample includes one. */
const NEWCOMER_MS = 2000;

/** The cluster of each running instance. Null: it is leaving, so no list is wrong about it. */
type Instances = ReadonlyMap<Peer, string | null>;

/** The errors of the average list at one moment. */
export interface ListSample {
  readonly atMs: number;
  /** Live members that it lacks, or has as dead. */
  readonly missingMembers: number;
  /** Ended members that it has as alive or suspect. */
  readonly staleMembers: number;
}

interface Reading extends ListSample {
  readonly liveMembers: number;
  readonly oldestStaleMs: number;
}

/**
 * Measures how wrong the member lists are under churn. It reads a sample of the lists, so its cost
 * grows only linearly with the size of the cluster.
 */
export class ListErrors {
  /** Covers the whole run, except for moments without a live node. */
  readonly curve: ListSample[] = [];
  readonly #run: ObservedRun;
  readonly #nodes: readonly ScenarioNode[];
  /** When each instance crashed or began to leave. */
  readonly #endedMs = new Map<Peer, number>();
  /** From the second half of each churn. */
  readonly #steady: Reading[] = [];

  constructor(run: ObservedRun, scenario: Scenario) {
    const { churnPeriods = [], faults, seed, untilMs } = scenario;
    this.#run = run;
    this.#nodes = nodesOf(scenario);
    if (churnPeriods.length === 0) return;
    const hosts = new Map(run.hosts.map((host) => [host.name, host]));
    for (const { atMs, node } of faults.filter((fault) => endsNode(fault)))
      run.at(atMs, () => this.#endedMs.set(hosts.get(node)!.self, atMs));
    const totalMs = churnPeriods.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    const random = new Xoshiro128(seed, 'list sample');
    for (const { fromMs, toMs } of churnPeriods) {
      const count = Math.ceil((SAMPLES * (toMs - fromMs)) / totalMs);
      const stepMs = (toMs - fromMs) / 2 / count;
      for (let i = 0; i < count; i++)
        this.#sampleAt(toMs - (i + 0.5) * stepMs, random, (one) => this.#steady.push(one));
    }
    const other = new Xoshiro128(seed, 'list curve');
    for (let i = 1; i <= CURVE_POINTS; i++) {
      this.#sampleAt(
        (i * untilMs) / CURVE_POINTS,
        other,
        ({ atMs, missingMembers, staleMembers }) =>
          this.curve.push({ atMs, missingMembers, staleMembers }),
      );
    }
  }

  /** The means of the steady state. The percentages relate them to the number of live members. */
  get measures(): Readonly<Record<string, number>> {
    if (this.#steady.length === 0) return {};
    const meanOf = (key: keyof Reading): number => mean(this.#steady.map((one) => one[key]));
    const [missing, stale] = [meanOf('missingMembers'), meanOf('staleMembers')];
    return {
      missingMembers: missing,
      staleMembers: stale,
      missingMembersPercent: (100 * missing) / meanOf('liveMembers'),
      staleMembersPercent: (100 * stale) / meanOf('liveMembers'),
      oldestStaleMs: milliseconds(this.#steady.reduce((a, b) => Math.max(a, b.oldestStaleMs), 0)),
    };
  }

  #sampleAt(atMs: number, random: Random, use: (reading: Reading) => void): void {
    this.#run.at(atMs, () => {
      const reading = this.#sample(random);
      if (reading.liveMembers > 0) use({ ...reading, atMs: milliseconds(atMs) });
    });
  }

  #sample(random: Random): Omit<Reading, 'atMs'> {
    const { elapsedMs, hosts } = this.#run;
    const running = hosts.filter(({ isUp }) => isUp);
    const clusterOf = ({ index, self }: ObservedHost): string | null =>
      this.#endedMs.has(self) ? null : (this.#nodes[index]!.cluster ?? '');
    const instances = new Map(running.map((host) => [host.self, clusterOf(host)]));
    const clusters = Map.groupBy(running, clusterOf);
    const live = running.filter((host) => clusterOf(host) !== null);
    const isNewcomer = ({ index }: ObservedHost): boolean =>
      elapsedMs - (this.#nodes[index]!.atMs ?? 0) < NEWCOMER_MS;
    // A list can have a tombstone for every node that has ended.
    const lists = Math.ceil(SAMPLE_ENTRIES / hosts.length);
    const sums = { missingMembers: 0, staleMembers: 0, liveMembers: 0, oldestStaleMs: 0 };
    for (const group of Map.groupBy(live, isNewcomer).values()) {
      const chosen = sampleBelow(group.length, lists, random);
      const weight = group.length / chosen.length / live.length;
      for (const viewer of chosen.map((i) => group[i]!)) {
        const { length } = clusters.get(clusterOf(viewer))!;
        const { listed, oldestMs, stale } = this.#read(viewer, instances);
        sums.missingMembers += weight * (length - 1 - listed);
        sums.staleMembers += weight * stale;
        sums.liveMembers += weight * length;
        sums.oldestStaleMs = Math.max(sums.oldestStaleMs, oldestMs);
      }
    }
    return sums;
  }

  /** Counts the other members that a node lists as alive or suspect: rightly, and wrongly. */
  #read(
    { protocol, self }: ObservedHost,
    instances: Instances,
  ): Record<'listed' | 'stale' | 'oldestMs', number> {
    const { elapsedMs } = this.#run;
    const own = instances.get(self);
    let [listed, stale, oldestMs] = [0, 0, 0];
    for (const { peer, status } of protocol.members()) {
      if (peer === self || !isLive(status)) continue;
      const cluster = instances.get(peer);
      if (cluster === own) listed++;
      if (cluster !== undefined) continue;
      stale++;
      oldestMs = Math.max(oldestMs, elapsedMs - (this.#endedMs.get(peer) ?? elapsedMs));
    }
    return { listed, stale, oldestMs };
  }
}
