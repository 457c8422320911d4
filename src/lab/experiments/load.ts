/** What a node of an idle cluster sends, by cluster size. */
import { choice, LOSS, NODES_MAX, sizes } from '../basics/parameter.ts';
import { DESIGN_NAMES, openTrial, type DesignName } from '../designs/trial.ts';
import { DESIGN } from '../runner/common-settings.ts';
import type { Experiment } from '../runner/experiment.ts';
import { detectCost } from '../runner/run-cost.ts';
import { trafficOf } from '../studies/membership/converge.ts';
import type { ClusterSetting } from './converged-cluster.ts';

type LoadSetting = ClusterSetting & { readonly design: DesignName };
type Load = LoadSetting &
  Readonly<Record<'seed' | 'bytesPerNodePerSecond' | 'messagesPerNodePerSecond', number>>;

/** Lets the nodes open their connections. */
const WARM_UP_MS = 10_000;
/** One push-pull interval of a small cluster. */
const OBSERVED_MS = 30_000;

export const load: Experiment<LoadSetting, Load> = {
  parameters: {
    design: {
      ...choice('protocol', DESIGN_NAMES, ['hearsay', 'heartbeat']),
      read: (text) => DESIGN.read(text),
      isBuiltInOnly: true,
    },
    nodes: sizes(2, NODES_MAX, [10, 30, 100]),
    loss: LOSS,
  },
  runs: 3,
  measures: { bytesPerNodePerSecond: 0, messagesPerNodePerSecond: 1 },
  run(setting) {
    const trial = openTrial({ ...setting, start: 'converged' });
    trial.runUntil(WARM_UP_MS);
    const before = trafficOf(trial, trial.size);
    trial.runUntil(WARM_UP_MS + OBSERVED_MS);
    const after = trafficOf(trial, trial.size);
    const rate = (key: 'bytesPerNode' | 'messagesPerNode'): number =>
      (1000 * (after[key] - before[key])) / OBSERVED_MS;
    return {
      ...setting,
      bytesPerNodePerSecond: rate('bytesPerNode'),
      messagesPerNodePerSecond: rate('messagesPerNode'),
    };
  },
  cost: (setting) => detectCost(setting, (WARM_UP_MS + OBSERVED_MS) / 1000),
};
