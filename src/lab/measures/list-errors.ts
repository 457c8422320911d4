import { isLive, Xoshiro128, type Peer, type Random } from '../../core/index.ts';
import { endsNode } from '../../sim/scenario/running-nodes.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioNode } from '../../sim/scenario/scenario.ts';
import { milliseconds } from '../basics/statistics.ts';
import { sampleBelow } from '../designs/draw-peers.ts';

/** Samples of a run. Errors differ more between moments than between lists. */
const SAMPLES = 400;
/** Entries that a sample reads from each group of lists; at least one list. */
const SAMPLE_ENTRIES = 2000;
/** Covers a join. The few lists that are this new lack the most, so each sample includes one. */
const NEWCOMER_MS = 2000;

/** The cluster of each running instance. Null: it is leaving, so no list is wrong about it. */
type Instances = ReadonlyMap<Peer, string | null>;

/**
 * Measures how wrong the member lists are in the second half of each churn. It reads a sample of
 * the lists, so its cost grows only linearly with the size of the cluster.
 */
export class ListErrors {
  readonly #run: ObservedRun;
  readonly #nodes: readonly ScenarioNode[];
  readonly #random: Random;
  /** When each instance crashed or began to leave. */
  readonly #endedMs = new Map<Peer, number>();
  /** Sums of the means of all samples. */
  readonly #sums = { missing: 0, stale: 0, live: 0 };
  #samples = 0;
  #oldestStaleMs = 0;

  constructor(run: ObservedRun, scenario: Scenario) {
    const { churnPeriods = [], faults, seed } = scenario;
    this.#run = run;
    this.#nodes = nodesOf(scenario);
    this.#random = new Xoshiro128(seed, 'list sample');
    if (churnPeriods.length === 0) return;
    const hosts = new Map(run.hosts.map((host) => [host.name, host]));
    for (const { atMs, node } of faults.filter((fault) => endsNode(fault)))
      run.at(atMs, () => this.#endedMs.set(hosts.get(node)!.self, atMs));
    const totalMs = churnPeriods.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    for (const { fromMs, toMs } of churnPeriods) {
      const count = Math.ceil((SAMPLES * (toMs - fromMs)) / totalMs);
      const stepMs = (toMs - fromMs) / 2 / count;
      for (let i = 0; i < count; i++) run.at(toMs - (i + 0.5) * stepMs, () => this.#sample());
    }
  }

  /**
   * `missingMembers`: live members that a list lacks, or has as dead. `staleMembers`: ended ones
   * that it has as alive or suspect. The percentages relate them to the number of live members.
   */
  get measures(): Readonly<Record<string, number>> {
    if (this.#samples === 0) return {};
    const { live, missing, stale } = this.#sums;
    return {
      missingMembers: missing / this.#samples,
      staleMembers: stale / this.#samples,
      missingMembersPercent: (100 * missing) / live,
      staleMembersPercent: (100 * stale) / live,
      oldestStaleMs: milliseconds(this.#oldestStaleMs),
    };
  }

  #sample(): void {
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
    for (const group of Map.groupBy(live, isNewcomer).values()) {
      const chosen = sampleBelow(group.length, lists, this.#random);
      const weight = group.length / chosen.length / live.length;
      for (const viewer of chosen.map((i) => group[i]!)) {
        const { length } = clusters.get(clusterOf(viewer))!;
        const { listed, stale } = this.#read(viewer, instances);
        this.#sums.missing += weight * (length - 1 - listed);
        this.#sums.stale += weight * stale;
        this.#sums.live += weight * length;
      }
    }
    if (live.length > 0) this.#samples++;
  }

  /** Counts the other members that a node lists as alive or suspect: rightly, and wrongly. */
  #read({ protocol, self }: ObservedHost, instances: Instances): { listed: number; stale: number } {
    const { elapsedMs } = this.#run;
    const own = instances.get(self);
    let [listed, stale] = [0, 0];
    for (const { peer, status } of protocol.members()) {
      if (peer === self || !isLive(status)) continue;
      const cluster = instances.get(peer);
      if (cluster === own) listed++;
      if (cluster !== undefined) continue;
      stale++;
      const ageMs = elapsedMs - (this.#endedMs.get(peer) ?? elapsedMs);
      this.#oldestStaleMs = Math.max(this.#oldestStaleMs, ageMs);
    }
    return { listed, stale };
  }
}
