/** Predicts what a run costs. The constants are measured with 100 to 1,500 nodes. */
import type { Scenario } from '../../sim/scenario/scenario.ts';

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
  heartbeat: 0.005,
  'redis-cluster': 0.015,
  serf: 0.001,
};

/** For each node of the design `rumor`, until all know. */
const MS_PER_RUMOR_NODE = 0.06;

const BYTES = 80e6;
const BYTES_PER_NODE = 200e3;
/** For each entry of a member list, with the times at which nodes learned of it. */
const BYTES_PER_ENTRY = 250;
/** Nodes of `rumor` have no member list. */
const BYTES_PER_RUMOR_NODE = 5000;

/** Predicts the time of a run on one core of a usual machine, in milliseconds. */
export function runMs({ design, faults, nodes, untilMs }: Scenario): number {
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  if (design === 'rumor') return MS_PER_RUN + size * MS_PER_RUMOR_NODE;
  const seconds = untilMs / 1000;
  const perEntry = MS_PER_SENT_ENTRY[design];
  if (perEntry !== undefined) return MS_PER_RUN + size ** 2 * seconds * perEntry;
  const faultsMs = faults.filter(({ type }) => type !== 'command').length * MS_PER_FAULT_AND_NODE;
  return MS_PER_RUN + size * (seconds * MS_PER_NODE_SECOND + size * MS_PER_ENTRY + faultsMs);
}

/** Predicts the memory at the peak of a run. */
export function runBytes({
  design,
  nodes,
}: Pick<Scenario, 'nodes'> & { readonly design?: string }): number {
  const size = typeof nodes === 'number' ? nodes : nodes.length;
  if (design === 'rumor') return BYTES + size * BYTES_PER_RUMOR_NODE;
  return BYTES + size * (BYTES_PER_NODE + size * BYTES_PER_ENTRY);
}
