import type { ScenarioFault, ScenarioNode } from './scenario.ts';

/** The times at which a condition of one node begins or ends, in order. */
type Switches = { readonly atMs: number; readonly isOn: boolean }[];

/** Works out from a timeline, before any run, which nodes are running at a time. */
export class RunningNodes {
  readonly #startsMs: ReadonlyMap<string, number>;
  readonly #down = new Map<string, Switches>();
  readonly #paused = new Map<string, Switches>();

  constructor(nodes: readonly ScenarioNode[]) {
    this.#startsMs = new Map(nodes.map(({ atMs = 0, name }) => [name, atMs]));
  }

  add(fault: ScenarioFault): void {
    const set = (all: Map<string, Switches>, isOn: boolean): void => {
      const { atMs, node } = fault as ScenarioFault & { readonly node: string };
      const switches = all.get(node) ?? [];
      switches.splice(switches.findLastIndex((one) => one.atMs <= atMs) + 1, 0, { atMs, isOn });
      all.set(node, switches);
    };
    if (endsNode(fault)) set(this.#down, true);
    if (fault.type === 'restart') set(this.#down, false);
    if (fault.type === 'pause') set(this.#paused, true);
    if (fault.type === 'restart' || fault.type === 'resume') set(this.#paused, false);
  }

  /** True if the node has started, and is neither down nor paused. */
  has(name: string, atMs: number): boolean {
    const isOn = (all: Map<string, Switches>): boolean =>
      all.get(name)?.findLast((one) => one.atMs <= atMs)?.isOn ?? false;
    return this.#startsMs.get(name)! <= atMs && !isOn(this.#down) && !isOn(this.#paused);
  }

  at(atMs: number): string[] {
    return [...this.#startsMs.keys()].filter((name) => this.has(name, atMs));
  }
}

/** True for a crash, a power failure and the command to leave. */
export function endsNode(fault: ScenarioFault): fault is ScenarioFault & { readonly node: string } {
  const { type } = fault;
  return type === 'command' ? fault.command === 'leave' : type === 'crash' || type === 'power-off';
}
