/** Predicts what a run costs, and what it would cost in a smaller form. */
import type { ScenarioDesign } from '../../sim/scenario/scenario-design.ts';
import { clusterSize } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { completeBurst, countMaxOf, type BurstSetting } from '../studies/burst/burst-setting.ts';
import { MEASURE_PRICES, priced, pricesOf, type Cost } from './prices.ts';
import { burstWorkload, dataOf, drawnAt, scenarioWorkload, workloadOf } from './workload.ts';

export interface RunCost extends Cost {
  /** The part of `bytes` in the JavaScript heap, which excludes typed arrays. Default: all. */
  readonly heapBytes?: number;
  /** The size of the cluster, and the cost with fewer nodes. */
  readonly size?: { readonly nodes: number; costAt(nodes: number): Cost };
  /** A setting that needs less memory at the same size. */
  readonly leaner?: { readonly setting: string; cost(): Cost };
}

interface Cluster {
  readonly design: string;
  readonly nodes: number;
}

/** For the start and the checks of a run, and for Node.js with the compiled code. */
const RUN: Cost = { ms: 20, bytes: 110e6 };
/** V8 lets garbage pile up in a busy run, until its young generation has reached the limit. */
const GARBAGE = { bytesPerMs: 40e3, bytesMax: 100e6 };
/** For a node of a custom protocol without a member list, in one simulated second. */
const MS_PER_NODE_SECOND = 0.03;
/** For each node of the design `rumor`, until all know. */
const MS_PER_RUMOR_NODE = 0.06;
/** For a node without a member list, as in `rumor`. */
const BYTES_PER_RUMOR_NODE = 5000;

/** For each node that receives a write or an event. */
const MS_PER_CALL_AND_NODE = 0.03;
/** For the messages of each such command, which its calls share. */
const MS_PER_COMMAND_AND_NODE = 0.09;
const MS_PER_BYTE_AND_NODE = 0.000_03;
const BYTES_PER_CALL_AND_NODE = 300;

/** For one of the tombstones that a node starts with. */
const TOMBSTONE: Cost = { ms: 0.003, bytes: 130 };

const MODEL_BYTES = 30e6;
const MS_PER_MODEL_NODE = 0.005;
const MS_PER_MODEL_BIT = { seed: 0.7e-6, peers: 2e-6 };

/** The cost at one size, with the means to find a size that fits. */
export function bySize(nodes: number, costAt: (nodes: number) => RunCost): RunCost {
  return { ...costAt(nodes), size: { nodes, costAt } };
}

export function scenarioCost(scenario: Scenario, design?: ScenarioDesign): RunCost {
  const size = clusterSize(scenario);
  if (scenario.design === 'rumor')
    return bySize(size, (nodes) => runOf(perNode(nodes, MS_PER_RUMOR_NODE, BYTES_PER_RUMOR_NODE)));
  if (design?.hasMembers === false) {
    return bySize(size, (nodes) => {
      const { faults, untilMs } = drawnAt(scenario, nodes);
      const writes = design.hasValues ? faults.filter(({ type }) => type === 'command').length : 0;
      const ms = (untilMs / 1000) * MS_PER_NODE_SECOND + writes * MS_PER_CALL_AND_NODE;
      return runOf(perNode(nodes, ms, BYTES_PER_RUMOR_NODE + writes * BYTES_PER_CALL_AND_NODE));
    });
  }
  const cost = bySize(size, (nodes) => membershipCost(scenario, nodes));
  if (scenario.start === 'converged') return cost;
  const converged = (): Cost => membershipCost({ ...scenario, start: 'converged' }, size);
  return { ...cost, leaner: { setting: '`start: converged`', cost: converged } };
}

function membershipCost(given: Scenario, nodes: number): Cost {
  const scenario = drawnAt(given, nodes);
  const workload = scenarioWorkload(scenario);
  const { bytes, calls, commands } = dataOf(scenario);
  const dataMs =
    commands * MS_PER_COMMAND_AND_NODE +
    calls * MS_PER_CALL_AND_NODE +
    bytes * MS_PER_BYTE_AND_NODE;
  return runOf(
    perNode(nodes, dataMs, calls * BYTES_PER_CALL_AND_NODE),
    { ms: 0, bytes }, // All nodes share the values.
    priced(workload, pricesOf(scenario.design)),
    priced(workload, MEASURE_PRICES),
  );
}

/** Predicts a run of `converge`. The textbook needs about 2 simulated seconds, others up to 10. */
export function convergeCost({ design, nodes }: Cluster): RunCost {
  const untilMs = design === 'heartbeat' ? 2000 : 10_000;
  return bySize(nodes, (count) => {
    const workload = workloadOf(count, untilMs, [{ kind: 'joins', atMs: 0, count }]);
    return runOf(priced(workload, pricesOf(design)));
  });
}

/** Predicts a run of the bitset model, which has one bit for each pair of nodes. */
export function modelCost(setting: Cluster & { readonly peers?: number }): RunCost {
  const msPerBit = MS_PER_MODEL_BIT[setting.peers ? 'peers' : 'seed'];
  return bySize(setting.nodes, (nodes) => ({
    ms: nodes * (MS_PER_MODEL_NODE + nodes * msPerBit),
    bytes: MODEL_BYTES + (1.1 * nodes ** 2) / 8,
    heapBytes: MODEL_BYTES,
  }));
}

/** Predicts a run of `detect` that simulates so many seconds. */
export function detectCost({ design, nodes }: Cluster, seconds = 60): RunCost {
  return bySize(nodes, (size) =>
    runOf(priced(workloadOf(size, 1000 * seconds, []), pricesOf(design))),
  );
}

export function burstCost(given: BurstSetting): RunCost {
  const setting = completeBurst(given);
  const { count: _, ...withoutCount } = setting;
  const hasDefaultCount = completeBurst(withoutCount).count === setting.count;
  const { design, tombstones = 0 } = setting;
  return bySize(setting.nodes, (nodes) => {
    const count = Math.min(setting.count, countMaxOf(setting.change, nodes));
    const smaller = completeBurst({ ...withoutCount, nodes, ...(!hasDefaultCount && { count }) });
    return runOf(
      perNode(nodes, tombstones * TOMBSTONE.ms, tombstones * TOMBSTONE.bytes),
      priced(burstWorkload(smaller), pricesOf(design)),
    );
  });
}

function perNode(nodes: number, ms: number, bytes: number): Cost {
  return { ms: nodes * ms, bytes: nodes * bytes };
}

/** Adds up the parts of a run, and what every run needs. */
function runOf(...parts: readonly Cost[]): Cost {
  const ms = parts.reduce((sum, part) => sum + part.ms, RUN.ms);
  const bytes = parts.reduce((sum, part) => sum + part.bytes, RUN.bytes);
  return { ms, bytes: bytes + Math.min(GARBAGE.bytesMax, ms * GARBAGE.bytesPerMs) };
}
