import { RUMOR_DEFAULTS, rumorConfig, type RumorConfig } from '../../systems/rumor/config.ts';
import { rumor } from '../../systems/rumor/protocol.ts';
import { scenarioDesign } from '../../sim/scenario/run-scenario.ts';
import { checkedConfig } from '../../core/check-config.ts';

const rumorRuns = scenarioDesign(
  rumor,
  (given) => rumorConfig(checkedConfig<RumorConfig>(given, RUMOR_DEFAULTS)),
  { publish: (protocol, env) => protocol.publish(env) },
  undefined,
  { withoutJoin: (config) => config, introduce: () => {} },
);

/** Nodes without member lists need little memory. */
export const rumorScenarios = { ...rumorRuns, nodesMax: 100_000 };
