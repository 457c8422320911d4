/** Predicts what a run costs. The constants are measured with 100 to 1,500 nodes. */
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { PRESETS } from '../../membership/contract/config.ts';
import { callBytes, callCount } from '../designs/hearsay/command-arguments.ts';
import type { ScenarioDesign } from '../../sim/scenario/scenario-design.ts';

/** For the start and the checks of a run. */
const MS_PER_RUN = 20;
/** For messages and timers of one node in one simulated second. */
const MS_PER_NODE_SECOND = 0.03;
/** For each entry of a member list, which one node learns from another. */
const MS_PER_ENTRY = 0.027;
/** For each node that learns of a fault. */
const MS_PER_FAULT_AND_NODE = 0.5;
/** For each pair of nodes and simulated second, because messages contain whole member lists. */
const MS_PER_SENT_ENTRY: Readonly<Record<string, number>> = {
  akka: 0.006,
  cassandra: 0.004,
  dynamo: 0.002,
  fabric: 0.006,
  heartbeat: 0.001,
  'redis-cluster': 0.015,
  serf: 0.0005,
};

/** For each node of the design `rumor`, until all know. */
const MS_PER_RUMOR_NODE = 0.06;

const BYTES = 80e6;
const BYTES_PER_NODE = 200e3;
/** For each entry of a member list, with the times at which nodes learned of it. */
const BYTES_PER_ENTRY = 250;
/** For a node without a member list, as in `rumor`. */
const BYTES_PER_RUMOR_NODE = 5000;

/** For each node that receives a write or an event. */
const MS_PER_CALL_AND_NODE = 0.03;
/** For the messages of each such command, which its calls share. */
const MS_PER_COMMAND_AND_NODE = 0.09;
const MS_PER_BYTE_AND_NODE = 0.000_03;
const BYTES_PER_CALL_AND_NODE = 300;
/** A node's queue takes about so many events at once. */
const EVENTS_MAX = 1024;

/** The same without the measures and checks of a scenario. */
const BARE_BYTES = 30e6;
const BYTES_PER_BARE_NODE = 15e3;
const MS_PER_BARE_ENTRY = 0.003;
/** Nodes of hearsay share equal entries. Those of Redis keep a bitmap of slots for each member. */
const BYTES_PER_BARE_ENTRY: Readonly<Record<string, number>> = {
  hearsay: 30,
  heartbeat: 160,
  serf: 150,
  'redis-cluster': 2500,
};

/** For a queued update or a tombstone at one node. */
const BYTES_PER_CHANGED_ENTRY = 130;

const MS_PER_MODEL_NODE = 0.005;
const MS_PER_MODEL_BIT = { seed: 0.7e-6, peers: 2e-6 };

export interface RunCost {
  /** Time on one core of a usual machine. */
  readonly ms: number;
  /** Memory at the peak. */
  readonly bytes: number;
  /** The part of it in the JavaScript heap, which excludes typed arrays. Default: all. */
  readonly heapBytes?: number;
}

interface Cluster {
  readonly design: string;
  readonly nodes: number;
}

export function scenarioCost(scenario: Scenario, design?: ScenarioDesign): RunCost {
  if (design?.hasMembers !== false) return { ms: runMs(scenario), bytes: runBytes(scenario) };
  const { faults, nodes, untilMs } = scenario;
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  const writes = design.hasValues ? faults.filter(({ type }) => type === 'command').length : 0;
  return {
    ms: MS_PER_RUN + size * ((untilMs / 1000) * MS_PER_NODE_SECOND + writes * MS_PER_CALL_AND_NODE),
    bytes: BYTES + size * (BYTES_PER_RUMOR_NODE + writes * BYTES_PER_CALL_AND_NODE),
  };
}

/** Predicts a run of `converge`. The textbook needs about 2 simulated seconds, others up to 10. */
export function convergeCost({ design, nodes }: Cluster): RunCost {
  const seconds = design === 'heartbeat' ? 2 : 10;
  const perEntry = Math.max(MS_PER_BARE_ENTRY, seconds * (MS_PER_SENT_ENTRY[design] ?? 0));
  return { ms: nodes ** 2 * perEntry, bytes: bareBytes(nodes, BYTES_PER_BARE_ENTRY[design]) };
}

/** Predicts a run of the bitset model, which has one bit for each pair of nodes. */
export function modelCost({ nodes, peers }: Cluster & { readonly peers?: number }): RunCost {
  const ms = nodes * (MS_PER_MODEL_NODE + nodes * MS_PER_MODEL_BIT[peers ? 'peers' : 'seed']);
  return { ms, bytes: BARE_BYTES + (1.1 * nodes ** 2) / 8, heapBytes: BARE_BYTES };
}

/** Predicts a run of `detect` that simulates so many seconds. */
export function detectCost({ design, nodes }: Cluster, seconds = 60): RunCost {
  const perNode = Math.max(MS_PER_NODE_SECOND, nodes * (MS_PER_SENT_ENTRY[design] ?? 0));
  const perEntry = design === 'hearsay' ? 0 : BYTES_PER_BARE_ENTRY[design];
  return { ms: nodes * seconds * perNode, bytes: bareBytes(nodes, perEntry) };
}

/** Predicts a run of `burst`, in which every node learns of `count` changes. */
export function burstCost(
  setting: Cluster & { readonly count: number; readonly tombstones?: number },
): RunCost {
  const { count, nodes, tombstones = 0 } = setting;
  const quiet = detectCost(setting);
  return {
    ms: quiet.ms + nodes * (count * MS_PER_ENTRY + tombstones * MS_PER_BARE_ENTRY),
    bytes: quiet.bytes + nodes * (count + tombstones) * BYTES_PER_CHANGED_ENTRY,
  };
}

function bareBytes(nodes: number, perEntry = BYTES_PER_ENTRY): number {
  return BARE_BYTES + nodes * (BYTES_PER_BARE_NODE + nodes * perEntry);
}

/** Predicts the time of a run on one core of a usual machine, in milliseconds. */
export function runMs(scenario: Scenario): number {
  const { design, faults, nodes, untilMs } = scenario;
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  if (design === 'rumor') return MS_PER_RUN + size * MS_PER_RUMOR_NODE;
  const seconds = untilMs / 1000;
  const perEntry = MS_PER_SENT_ENTRY[design];
  if (perEntry !== undefined) return MS_PER_RUN + size ** 2 * seconds * perEntry;
  const faultsMs = faults.filter(({ type }) => type !== 'command').length * MS_PER_FAULT_AND_NODE;
  const { commands, calls, bytes } = dataOf(scenario);
  const callsMs = commands * MS_PER_COMMAND_AND_NODE + calls * MS_PER_CALL_AND_NODE;
  const changesMs = faultsMs + callsMs + bytes * MS_PER_BYTE_AND_NODE;
  return MS_PER_RUN + size * (seconds * MS_PER_NODE_SECOND + size * MS_PER_ENTRY + changesMs);
}

/** Predicts the memory at the peak of a run. */
export function runBytes(scenario: Scenario): number {
  const { design, nodes } = scenario;
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  if (design === 'rumor') return BYTES + size * BYTES_PER_RUMOR_NODE;
  const { calls, bytes } = dataOf(scenario);
  const perEntry = Math.max(BYTES_PER_ENTRY, BYTES_PER_BARE_ENTRY[design] ?? 0);
  return (
    BYTES + bytes + size * (BYTES_PER_NODE + size * perEntry + calls * BYTES_PER_CALL_AND_NODE)
  );
}

/** The writes and events of a scenario, without those that the limits of a node refuse. */
function dataOf({ config, faults }: Scenario): Record<'commands' | 'calls' | 'bytes', number> {
  const { mapEntriesMax, stateEntriesMax, valuesBytesMax } = { ...PRESETS.lan, ...config };
  const total = { commands: 0, calls: 0, bytes: 0 };
  for (const fault of faults) {
    if (fault.type !== 'command' || !/set|fill|publish/.test(fault.command)) continue;
    const { argument, command } = fault;
    const callsMax = { fill: stateEntriesMax, 'map-fill': mapEntriesMax }[command] ?? EVENTS_MAX;
    const calls = Math.min(callCount(command, argument), callsMax);
    total.commands++;
    total.calls += calls;
    total.bytes += Math.min(calls * callBytes(command, argument), valuesBytesMax);
  }
  // A recorded run is checked only when it starts.
  return { ...total, calls: total.calls || 0, bytes: total.bytes || 0 };
}
