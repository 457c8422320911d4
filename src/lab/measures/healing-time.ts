import { episodesOf, inForce } from '../../sim/scenario/episodes.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { milliseconds } from '../basics/statistics.ts';
import { listAgreement } from '../designs/list-agreement.ts';
import { happenedFaults } from './lasting-faults.ts';

/** Precision of the measured times. */
const CHECK_MS = 10;

/**
 * Measures the time from the end of each cut until all live nodes list each other as alive. If the
 * cluster splits again before they do, the clock stops, and continues after the next heal.
 */
export class HealingTime {
  readonly #run: ObservedRun;
  readonly #agree: (nodes: readonly number[]) => boolean;
  #healedAtMs: number | undefined;
  /** Time that the current merge had taken before it was interrupted. */
  #unfinishedMs: number | undefined;
  /** Longest time, if any partition has healed. */
  #longestMs: number | undefined;

  constructor(run: ObservedRun, scenario: Scenario) {
    this.#run = run;
    this.#agree = listAgreement({
      live: (node) => countAlive(run.hosts[node]!), // A suspect has not recovered yet.
      checksum: (node) => run.hosts[node]!.protocol.checksum(),
    });
    const cuts = episodesOf(happenedFaults(scenario), 'cut', 'udp-cut');
    const nodes = nodesOf(scenario).length;
    const splits = cuts.filter(({ start, toMs }) => toMs < Infinity && splitsCluster(start, nodes));
    for (const { fromMs, start, toMs } of cuts) {
      if (splitsCluster(start, nodes)) run.at(fromMs, () => this.#interrupt());
      // The merge can't begin before the last split heals.
      if (toMs < Infinity && inForce(splits, toMs).length === 0) run.at(toMs, () => this.#start());
    }
  }

  /** Null: not within the run. Undefined: no partition ended. */
  get longestMs(): number | null | undefined {
    return (this.#healedAtMs ?? this.#unfinishedMs) === undefined ? this.#longestMs : null;
  }

  #interrupt(): void {
    if (this.#healedAtMs === undefined) return;
    this.#unfinishedMs = (this.#unfinishedMs ?? 0) + this.#run.elapsedMs - this.#healedAtMs;
    this.#healedAtMs = undefined;
  }

  #start(): void {
    if (this.#healedAtMs !== undefined) return;
    const { elapsedMs } = this.#run;
    this.#healedAtMs = elapsedMs;
    this.#check(elapsedMs);
  }

  #check(healedAtMs: number): void {
    if (this.#healedAtMs !== healedAtMs) return;
    const { elapsedMs } = this.#run;
    const running = this.#run.hosts.filter(({ isUp }) => isUp).map(({ index }) => index);
    if (this.#agree(running)) {
      const tookMs = (this.#unfinishedMs ?? 0) + elapsedMs - healedAtMs;
      this.#longestMs = Math.max(this.#longestMs ?? 0, milliseconds(tookMs));
      this.#healedAtMs = undefined;
      this.#unfinishedMs = undefined;
    } else {
      this.#run.at(elapsedMs + CHECK_MS, () => this.#check(healedAtMs));
    }
  }
}

/** False for a cut that gossip can route around. */
function splitsCluster(cut: ScenarioFault, nodes: number): boolean {
  if (cut.type === 'one-way-cut') return new Set([...cut.from, ...cut.to]).size === nodes;
  // Isolating even one node takes this many pairs.
  return cut.type === 'pair-cut' ? cut.pairs.length >= nodes - 1 : cut.type === 'partition';
}

function countAlive({ protocol }: ObservedHost): number {
  if (protocol.aliveCount !== undefined) return protocol.aliveCount;
  let count = 0;
  for (const { status } of protocol.members()) if (status === 'alive') count++;
  return count;
}
