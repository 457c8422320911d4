import type { Address } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { HearsayClient } from '../../../agent/client/hearsay-client.ts';
import {
  callCount,
  entryToFill,
  eventOf,
  largeEntryOf,
  entryOf,
  TOPIC,
} from '../../designs/hearsay/command-arguments.ts';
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

/** Runs a command of a scenario at a real agent. The arguments are those of the simulator. */
async function runCommand(node: LiveNode, command: string, argument: string): Promise<void> {
  const { client } = node;
  if (client === undefined || node.isPaused) return;
  if (command === 'leave') return node.leave();
  await COMMANDS[command]?.(client, argument);
}

type Command = (client: HearsayClient, argument: string) => Promise<unknown>;

const COMMANDS: Readonly<Record<string, Command>> = {
  join: async (client, seed) => client.join([seed]),
  evict: async (client, name) => client.evict(name),
  update: async (client, text) => client.setTags({ text }),
  set: async (client, text) => client.set('state', ...entryOf(text)),
  'set-large': async (client, text) => client.set('state', ...largeEntryOf(text)),
  delete: async (client, key) => client.delete('state', key),
  fill: async (client, text) => fill(client, 'state', text),
  'map-set': async (client, text) => client.set('map', ...entryOf(text)),
  'map-set-large': async (client, text) => client.set('map', ...largeEntryOf(text)),
  'map-delete': async (client, key) => client.delete('map', key),
  'map-fill': async (client, text) => fill(client, 'map', text),
  async query(client, deadline) {
    for await (const _ of client.query({ name: TOPIC, timeoutMs: Number(deadline || 5000) }));
  },
  publish: async (client, text) => publish(client, text),
  async 'publish-many'(client, text) {
    const [count, times = '1'] = (text || '1').split('*');
    for (let i = 0; i < Number(count); i++) await publish(client, `=${i}*${times}`);
  },
};

async function fill(client: HearsayClient, scope: 'state' | 'map', text: string): Promise<void> {
  for (let i = 0; i < callCount('fill', text); i++)
    await client.set(scope, ...entryToFill(text, i));
}

async function publish(client: HearsayClient, text: string): Promise<void> {
  const [key, body] = eventOf(text);
  const base64 = Buffer.from(body).toString('base64');
  await client.publish(TOPIC, { base64, ...(key !== '' && { key }) });
}
