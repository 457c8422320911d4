/** Coverage of a search: the number of seeds that reached each fault and each rare branch. */
import type { Scenario, ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { SeedResult } from './search.ts';

export interface Reached {
  /** 'fault': a scenario contained it. 'mark': the code called `coverageMark`. */
  readonly kind: 'fault' | 'mark';
  readonly name: string;
  readonly seeds: number;
}

export class SearchCoverage {
  readonly #faults = new Map<string, number>();
  readonly #marks = new Map<string, number>();
  readonly #totals = new Map<string, number>();

  add({ scenario, outcome }: Pick<SeedResult, 'scenario' | 'outcome'>): void {
    for (const name of faultsOf(scenario)) count(this.#faults, name);
    for (const name of Object.keys(outcome.marks)) count(this.#marks, name);
    for (const fault of scenario.faults) count(this.#totals, nameOf(fault));
    for (const [name, times] of Object.entries(outcome.marks)) count(this.#totals, name, times);
  }

  /** Faults first, then marks; the rarest first. */
  list(): Reached[] {
    return [...listOf('fault', this.#faults), ...listOf('mark', this.#marks)];
  }

  /** @internal Like `list`, with the number of occurrences in all seeds together. */
  listCounts(): (Reached & { readonly total: number })[] {
    return this.list().map((one) => ({ ...one, total: this.#totals.get(one.name) ?? one.seeds }));
  }
}

/** The kinds of faults in a scenario. */
function faultsOf({ faults, nodes }: Scenario): Set<string> {
  const names = new Set(faults.map((fault) => nameOf(fault)));
  if (typeof nodes === 'number') return names;
  for (const { member, atMs = 0, name } of nodes) {
    if (member !== undefined) names.add('two nodes with the same name');
    else if (/^(late|guest)/.test(name) && atMs > 0) names.add('latecomer');
  }
  if (nodes.length === 2) names.add('two-node cluster');
  return names;
}

function nameOf(fault: ScenarioFault): string {
  const { type } = fault;
  if (type === 'command') return `command ${fault.command}`;
  if (type === 'partition') return `partition ${fault.mode ?? 'drop'}`;
  if (type === 'tcp-port') return `tcp-port ${fault.is}`;
  if (type === 'loss') return fault.node === undefined ? 'loss' : 'loss on one node';
  if (type !== 'restart') return type;
  const saved = fault.saved ?? 'kept';
  return fault.address === undefined ? `restart ${saved}` : `restart ${saved}, new address`;
}

function count(into: Map<string, number>, name: string, times = 1): void {
  into.set(name, (into.get(name) ?? 0) + times);
}

function listOf(kind: Reached['kind'], counts: ReadonlyMap<string, number>): Reached[] {
  return [...counts]
    .map(([name, seeds]) => ({ kind, name, seeds }))
    .sort((a, b) => a.seeds - b.seeds || (a.name < b.name ? -1 : 1));
}
