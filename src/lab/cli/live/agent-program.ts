/**
 * The process of one agent in a live run. It loads everything and opens its control socket. The
 * node starts with `POST /v1/join`, so the time to load a process does not count. It prints a line
 * when it is ready, and then one for each {@link AgentReport}.
 */
import { createInterface } from 'node:readline';
import type { AgentOptions } from '../../../agent/options/agent-options.ts';
import { Agent } from '../../../agent/agent.ts';
import { tuneV8 } from '../../../agent/tune-v8.ts';
import { MEMBER_EVENTS } from '../../../membership/api/node-handle.ts';
import type { Member } from '../../../membership/api/member.ts';
import { joinCluster } from '../../../live/join-cluster.ts';
import { Network, type NetworkModel } from '../../../core/network/network.ts';
import type { Address, NodeId, Random } from '../../../core/index.ts';
import { TOPIC } from '../../designs/hearsay/command-arguments.ts';
import { applyNetworkFault } from '../../../sim/faults/network-fault.ts';
import type { CutFault, NetworkFault } from '../../../sim/faults/network-fault.ts';

/** Argument of the program. Each line of standard input is one more fault. */
export interface AgentProgramOptions {
  readonly agent: AgentOptions & { readonly bind: Address };
  readonly network: NetworkModel;
  readonly nodes: readonly NodePlace[];
  /** Reports published events, too. */
  readonly hasEvents: boolean;
  /** Faults that have begun before. */
  readonly faults: readonly (NetworkFault | CutFault)[];
}

/** An event of the node, with its time in this process: milliseconds since 1970. */
export type AgentReport = { readonly atMs: number } & (
  | { readonly type: 'started' }
  /** All members that it knows, also those from its data directory. */
  | { readonly type: 'joined'; readonly members: readonly Member[] }
  | { readonly type: (typeof MEMBER_EVENTS)[number]; readonly member: Member }
  | {
      readonly type: 'event-published';
      readonly origin: { readonly nodeId: NodeId };
      readonly seq: number;
    }
);

export interface NodePlace {
  readonly name: string;
  readonly address: Address;
  readonly zone?: string | undefined;
}

/** Reports the first message, because a simulated node sends it at once when it starts. */
class ObservedNetwork extends Network<Address> {
  #isUsed = false;

  override decide(from: Address, to: Address, random: Random): number {
    if (!this.#isUsed) report({ type: 'started' });
    this.#isUsed = true;
    return super.decide(from, to, random);
  }
}

tuneV8();
const options = JSON.parse(process.argv[2]!) as AgentProgramOptions;
const network = new ObservedNetwork(options.network);
const addresses = new Map(options.nodes.map(({ name, address }) => [name, address]));
for (const { address, zone } of options.nodes) {
  if (zone !== undefined) network.setZone(zone, address);
}
const applyFault = (fault: NetworkFault | CutFault): void =>
  applyNetworkFault(network, fault, (name) => addresses.get(name)!);
options.faults.forEach(applyFault);
createInterface(process.stdin)
  .on('line', (line) => applyFault(JSON.parse(line) as NetworkFault | CutFault))
  .on('close', () => process.exit()); // The run has ended.

await compileJoin(options.agent);
const agent = await Agent.open(options.agent);
const { cluster, impairments } = agent;
impairments.simulate(network, options.agent.bind);
for (const type of MEMBER_EVENTS) cluster.on(type, report);
cluster.on('joined', ({ type }) => report({ type, members: cluster.members.all() }));
if (options.hasEvents) {
  cluster.topic(TOPIC).on((notice) => {
    if (notice.type !== 'event') return;
    const { nodeId, seq } = notice;
    report({ type: 'event-published', origin: { nodeId }, seq });
  });
}
// The first request loads the control API, which would otherwise delay the join.
process.stdout.write(`${JSON.stringify(await agent.client().info())}\n`);
await agent.ended();
process.exit();

function report(event: object): void {
  const atMs = performance.timeOrigin + performance.now();
  process.stdout.write(`${JSON.stringify({ ...event, atMs })}\n`);
}

/** Joins two other nodes once, because a first join takes much longer to compile than to run. */
async function compileJoin({ secretFile, socket = '' }: AgentOptions): Promise<void> {
  const shared = { bind: '127.0.0.1:0', cluster: `compile ${process.pid}`, secretFile };
  const seed = await joinCluster({ ...shared, name: 'seed' });
  const seeds = [seed.self.address];
  const node = await joinCluster({ ...shared, name: 'node', seeds, dataDir: `${socket}-compile` });
  await Promise.all([node.leave(), seed.leave()]);
}
