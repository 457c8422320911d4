/** What a node of an idle cluster sends, by cluster size. */
import { sizeFactor } from '../../membership/contract/sync-interval.ts';
import { choice, LOSS, NODES_MAX, sizes } from '../basics/parameter.ts';
import { DESIGN_NAMES, openTrial, type DesignName } from '../designs/trial.ts';
import { CPU, DESIGN } from '../runner/common-settings.ts';
import type { Experiment } from '../runner/experiment.ts';
import { detectCost } from '../runner/run-cost.ts';
import { trafficOf } from '../studies/membership/converge.ts';
import type { ClusterSetting } from './converged-cluster.ts';

type LoadSetting = ClusterSetting & { readonly design: DesignName };
type Load = LoadSetting &
  Readonly<Record<'seed' | 'bytesPerNodePerSecond' | 'messagesPerNodePerSecond', number>> & {
    readonly cpuMsPerNodePerSecond?: number;
  };

/** The push-pull interval of a small cluster. The other protocols repeat their work more often. */
const PERIOD_MS = 30_000;
/** Lets the nodes open their connections, and start their staggered timers. */
const WARM_UP_MS = PERIOD_MS;

export const load: Experiment<LoadSetting, Load> = {
  parameters: {
    design: {
      ...choice('protocol', DESIGN_NAMES, ['hearsay', 'heartbeat']),
      read: (text) => DESIGN.read(text),
      isBuiltInOnly: true,
    },
    nodes: sizes(2, NODES_MAX, [10, 30, 100]),
    loss: LOSS,
    cpu: CPU,
  },
  runs: 3,
  measures: { cpuMsPerNodePerSecond: 2, bytesPerNodePerSecond: 0, messagesPerNodePerSecond: 1 },
  run(setting) {
    const observedMs = periodMs(setting);
    const trial = openTrial({ ...setting, start: 'converged' });
    trial.runUntil(WARM_UP_MS);
    const before = trafficOf(trial, trial.size);
    trial.runUntil(WARM_UP_MS + observedMs);
    const after = trafficOf(trial, trial.size);
    const rate = (key: 'bytesPerNode' | 'messagesPerNode' | 'cpuMsPerNode'): number =>
      (1000 * (after[key]! - before[key]!)) / observedMs;
    return {
      ...setting,
      bytesPerNodePerSecond: rate('bytesPerNode'),
      messagesPerNodePerSecond: rate('messagesPerNode'),
      ...(setting.cpu !== undefined && { cpuMsPerNodePerSecond: rate('cpuMsPerNode') }),
    };
  },
  cost: (setting) => detectCost(setting, (WARM_UP_MS + periodMs(setting)) / 1000),
};

/** The time in which each node does all of its periodic work, including one push-pull. */
function periodMs({ design, nodes }: LoadSetting): number {
  return PERIOD_MS * (design === 'hearsay' || design === 'serf' ? sizeFactor(nodes) : 1);
}
