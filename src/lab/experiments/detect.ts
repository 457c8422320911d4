/** Time until every member knows of a crash, with false positives and traffic. */
import { detect as simulate, type DetectResult } from '../membership/detect.ts';
import type { Experiment } from '../runner/experiment.ts';
import { LOSS, NODES_MAX, refuse, sizes, toggle, whole } from '../runner/parameter.ts';
import { detectCost } from '../runner/run-cost.ts';
import { checkSetting, DESIGN, designConfig, heartbeatTimes } from '../systems/common-settings.ts';
import { ignoredSettings, isOwn, TUNING, type CommonSetting } from '../systems/common-settings.ts';

export interface DetectSetting extends CommonSetting {
  readonly nodes: number;
  readonly loss: number;
  readonly crash: number;
  readonly powerOff?: boolean;
}

export const detect: Experiment<DetectSetting, DetectResult> = {
  parameters: {
    design: DESIGN,
    nodes: sizes(1, NODES_MAX, [100]),
    loss: LOSS,
    crash: whole('number of nodes that crash', [0, NODES_MAX - 1], [1]),
    powerOff: toggle('take down the whole machine, so connections time out'),
    ...TUNING,
  },
  runs: 1,
  measures: {
    firstSuspectedMs: 0,
    firstDeadMs: 0,
    allDeadMs: 0,
    falseSuspicions: 2,
    falseSuspicionViews: 2,
    falseDeaths: 2,
    falseDeathViews: 2,
    messagesPerNodePerSecond: 1,
    bytesPerNodePerSecond: 0,
  },
  run: (setting, { own }) =>
    isOwn(setting.design)
      ? own!.detect(setting, designConfig(setting))
      : simulate({ ...setting, tuning: { [setting.design]: designConfig(setting) } }),
  cost: (setting) => detectCost(setting),
  complete(setting) {
    const { crash, nodes } = setting;
    if (crash < nodes) return checkSetting(setting);
    return refuse(`crash: expected 0 to ${nodes - 1}: one of the ${nodes} nodes must survive`);
  },
  warnings: ignoredSettings,
  theory: (setting) =>
    setting.design === 'heartbeat' && setting.crash > 0
      ? { allDeadMs: { value: heartbeatTimes(setting).cleanupTimeoutMs, formula: '--dead-after' } }
      : {},
};
