/** Cuts between the machines of a {@link LockWorld}, and what membership would make of them. */
import type { Peer } from '../../../core/index.ts';
import type { Fault } from '../../../sim/faults/fault.ts';
import type { Timers } from '../../designs/hearsay/audits/sim-referee.ts';
import type { LockProcess, Machine } from './lock-process.ts';

interface Cut {
  readonly from: readonly Machine[];
  readonly to: readonly Machine[];
  readonly sinceMs: number;
}

export class LockNetwork {
  readonly #simulation: Timers & { apply(fault: Fault): void };
  readonly #machines: readonly Machine[];
  readonly #log: ((text: string) => void) | undefined;
  readonly #cuts = new Map<string, readonly Cut[]>();
  #count = 0;

  constructor(
    simulation: Timers & { apply(fault: Fault): void },
    machines: readonly Machine[],
    log: ((text: string) => void) | undefined,
  ) {
    this.#simulation = simulation;
    this.#machines = machines;
    this.#log = log;
  }

  /** Drops what some machines send to others. */
  cutOneWay(from: readonly Machine[], to: readonly Machine[], forMs = Infinity): void {
    const name = `cut ${++this.#count}`;
    const [senders, receivers] = [from, to].map((side) => side.map(({ host }) => host.name));
    this.#cuts.set(name, [{ from, to, sinceMs: this.#simulation.elapsedMs }]);
    this.#simulation.apply({ type: 'one-way-cut', name, from: senders!, to: receivers! });
    this.#log?.(`${name}: traffic from ${namesOf(from)} to ${namesOf(to)} is dropped`);
    if (forMs < Infinity) this.#simulation.after(forMs, () => this.#heal(name));
  }

  cut(one: readonly Machine[], other: readonly Machine[], forMs = Infinity): void {
    this.cutOneWay(one, other, forMs);
    this.cutOneWay(other, one, forMs);
  }

  /** Rejects all connections between some machines and the others, as if no process were there. */
  reject(machines: readonly Machine[], forMs = Infinity): void {
    if (machines.length === 0) return;
    const name = `firewall ${++this.#count}`;
    const groups = [machines.map(({ host }) => host.name)];
    const [others, sinceMs] = [this.without(machines), this.#simulation.elapsedMs];
    this.#cuts.set(name, [
      { from: machines, to: others, sinceMs },
      { from: others, to: machines, sinceMs },
    ]);
    this.#simulation.apply({ type: 'partition', name, groups, mode: 'reject' });
    this.#log?.(`${name} rejects connections to and from ${namesOf(machines)}`);
    if (forMs < Infinity) this.#simulation.after(forMs, () => this.#heal(name));
  }

  /** Separates some machines from all others. */
  isolate(machines: readonly Machine[], forMs = Infinity): void {
    this.cut(machines, this.without(machines), forMs);
  }

  without(machines: readonly Machine[]): Machine[] {
    return this.#machines.filter((machine) => !machines.includes(machine));
  }

  healAll(): void {
    for (const name of this.#cuts.keys()) this.#heal(name);
  }

  /** Routes of the processes that membership at `own` would list as live. */
  liveMembers(own: Machine, processes: readonly LockProcess[]): Peer[] {
    const detectedMs = this.#simulation.elapsedMs - DETECTION_MS;
    const cuts = [...this.#cuts.values()]
      .flat()
      .filter(({ to, sinceMs }) => sinceMs < detectedMs && to.includes(own));
    return processes
      .filter(({ endMs, leavesAs }) => endMs > (leavesAs ? Number.MAX_VALUE : detectedMs))
      .filter(({ machine }) => !cuts.some(({ from }) => from.includes(machine)))
      .map(({ peer }) => peer);
  }

  #heal(name: string): void {
    if (!this.#cuts.delete(name)) return;
    this.#simulation.apply({ type: 'heal', name });
    this.#log?.(`${name} ends`);
  }
}

/** Names the processes on some machines. */
export function namesOf(machines: readonly Machine[]): string {
  return machines.flatMap(({ process }) => process?.name ?? []).join(' ') || 'empty machines';
}

/** Time until membership declares a silent member dead. */
const DETECTION_MS = 6000;
