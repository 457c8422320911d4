import type { Address } from '../../../core/index.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import type { CutFault, NetworkFault } from '../../../sim/faults/network-fault.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import { hasEvents } from './agent-conditions.ts';
import type { AgentProgramOptions } from './agent-program.ts';
import type { LiveNode } from './live-node.ts';

/** The network of a scenario. Each agent simulates it for what it sends. */
export class LiveNetwork {
  readonly #model: Omit<AgentProgramOptions, 'agent' | 'faults'>;
  readonly #faults: (NetworkFault | CutFault)[] = [];
  /** Nodes without power. */
  readonly #off = new Set<string>();

  constructor(scenario: Scenario, addresses: readonly Address[]) {
    const nodes = nodesOf(scenario).map(({ name, zone }, i) => {
      return { name, address: addresses[i]!, zone };
    });
    this.#model = { network: scenario.network, nodes, hasEvents: hasEvents(scenario) };
  }

  /** The network with all faults so far, for a new process. */
  get options(): Omit<AgentProgramOptions, 'agent'> {
    return { ...this.#model, faults: this.#faults };
  }

  apply(fault: NetworkFault | CutFault, hosts: readonly LiveNode[]): void {
    this.#faults.push(fault);
    for (const host of hosts) host.send(fault);
    if (fault.type !== 'heal' || fault.name !== undefined) return;
    for (const name of this.#off) this.#silence(name, hosts);
  }

  /** Lets a machine be silent, instead of refusing connections. */
  powerOff({ name }: LiveNode, hosts: readonly LiveNode[]): void {
    this.#off.add(name);
    this.#silence(name, hosts);
  }

  powerOn({ name }: LiveNode, hosts: readonly LiveNode[]): void {
    if (this.#off.delete(name)) this.apply({ type: 'heal', name: cutNameOf(name) }, hosts);
  }

  #silence(name: string, hosts: readonly LiveNode[]): void {
    this.apply({ type: 'partition', name: cutNameOf(name), groups: [[name]] }, hosts);
  }
}

function cutNameOf(node: string): string {
  return `power of ${node}`;
}
