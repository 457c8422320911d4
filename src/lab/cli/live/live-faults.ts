import type { Address } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { runCommand } from './live-commands.ts';
import type { LiveNetwork } from './live-network.ts';
import type { LiveNode } from './live-node.ts';

/** Faults and commands of a scenario that real agents can do. */
export function isPossible(fault: ScenarioFault): boolean {
  return fault.type === 'restart' ? fault.address === undefined : POSSIBLE.has(fault.type);
}

const POSSIBLE: ReadonlySet<ScenarioFault['type']> = new Set<ScenarioFault['type']>([
  'command',
  'crash',
  'heal',
  'latency',
  'loss',
  'one-way-cut',
  'pair-cut',
  'partition',
  'pause',
  'power-off',
  'resume',
  'slow',
]);

/** Applies the faults and commands of a scenario to real agents. */
export class LiveFaults {
  readonly #hosts: readonly LiveNode[];
  readonly #network: LiveNetwork;
  readonly #realAddress: (address: Address) => Address;

  /** @param realAddress returns the address of an agent for that in the scenario */
  constructor(
    hosts: readonly LiveNode[],
    network: LiveNetwork,
    realAddress: (address: Address) => Address,
  ) {
    this.#hosts = hosts;
    this.#network = network;
    this.#realAddress = realAddress;
  }

  /** Resolves when the fault has begun. */
  async apply(fault: ScenarioFault): Promise<void> {
    switch (fault.type) {
      case 'crash':
        return this.#find(fault.node).kill();
      case 'power-off':
        this.#network.powerOff(this.#find(fault.node), this.#hosts);
        return this.#find(fault.node).kill();
      case 'restart': {
        const host = this.#find(fault.node);
        this.#network.powerOn(host, this.#hosts);
        return host.start();
      }
      case 'pause':
        return this.#find(fault.node).signal('SIGSTOP');
      case 'resume':
        return this.#find(fault.node).signal('SIGCONT');
      case 'partition':
      case 'one-way-cut':
      case 'pair-cut':
      case 'heal':
      case 'loss':
      case 'latency':
      case 'slow':
        return this.#network.apply(fault, this.#hosts);
      case 'command': {
        const { argument = '', command } = fault;
        const text = command === 'join' ? this.#realAddress(argument) : argument;
        // A refusal changes nothing, as in the simulator.
        void runCommand(this.#find(fault.node), command, text).catch(() => {});
        return;
      }
      default: // Refused before the run.
    }
  }

  #find(name: string): LiveNode {
    return this.#hosts.find((host) => host.name === name)!;
  }
}
