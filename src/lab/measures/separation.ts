import { isLive, type Peer } from '../../core/index.ts';
import { episodesOf } from '../../sim/scenario/episodes.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Partition } from '../../sim/faults/fault.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { milliseconds } from '../basics/statistics.ts';
import { happenedFaults } from './lasting-faults.ts';

/** Precision of the measured time. */
const CHECK_MS = 100;

/** Measures what the first partition does, until it heals. */
export class Separation {
  readonly #run: ObservedRun;
  /** Group of each node. Nodes in no group form one more. */
  #groups: ReadonlyMap<Peer, number> | undefined;
  #running: readonly ObservedHost[] = [];
  #separatedMs: number | undefined;

  constructor(run: ObservedRun, scenario: Scenario) {
    const faults = happenedFaults(scenario);
    this.#run = run;
    const first = episodesOf(faults, 'cut').find(({ start }) => start.type === 'partition');
    if (first) run.at(first.fromMs, () => this.#start(first.start as Partition, first.toMs));
  }

  /** `separatedMs`: time until no node lists one of another side as alive or suspect. */
  get measures(): Readonly<Record<string, number | null>> {
    return this.#groups === undefined ? {} : { separatedMs: this.#separatedMs ?? null };
  }

  #start({ groups }: Partition, healsMs: number): void {
    this.#running = this.#run.hosts.filter(({ isUp }) => isUp);
    const groupOf = new Map(groups.flatMap((names, i) => names.map((name) => [name, i] as const)));
    this.#groups = new Map(this.#running.map(({ name, self }) => [self, groupOf.get(name) ?? -1]));
    this.#check(this.#run.elapsedMs, healsMs, 0);
  }

  /** Continues with the node that was not separated at the last check. */
  #check(sinceMs: number, healsMs: number, next: number): void {
    const { elapsedMs } = this.#run;
    if (elapsedMs >= healsMs) return;
    const { length } = this.#running;
    for (let i = 0; i < length; i++) {
      const node = (next + i) % length;
      if (this.#isSeparated(this.#running[node]!)) continue;
      this.#run.at(elapsedMs + CHECK_MS, () => this.#check(sinceMs, healsMs, node));
      return;
    }
    this.#separatedMs = milliseconds(elapsedMs - sinceMs);
  }

  #isSeparated({ isUp, protocol, self }: ObservedHost): boolean {
    if (!isUp) return true;
    const own = this.#groups!.get(self);
    for (const { peer, status } of protocol.members())
      if (isLive(status) && (this.#groups!.get(peer) ?? own) !== own) return false;
    return true;
  }
}
