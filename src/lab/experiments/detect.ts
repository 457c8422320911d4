/** Time until every member knows of a crash, with false positives and traffic. */
import {
  CRASH_MS,
  detect as simulate,
  WAIT_MS,
  type DetectResult,
} from '../studies/membership/detect.ts';
import { ANY_SCALE, type Experiment } from '../runner/experiment.ts';
import { LOSS, NODES_MAX, refuse, sizes, toggle, whole } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import { detectCost } from '../runner/run-cost.ts';
import { checkSetting, DESIGN, designConfig, heartbeatTimes } from '../runner/common-settings.ts';
import { checkLimit, LATENCY, latencyOf, limitMsOf } from '../runner/common-settings.ts';
import { ignoredSettings, isOwn, MAX_ROUNDS, roundMsOf } from '../runner/common-settings.ts';
import { TUNING, UNTIL, type CommonSetting, type LimitSetting } from '../runner/common-settings.ts';

export interface DetectSetting extends CommonSetting, LimitSetting {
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
    cpu: CPU,
    crash: whole('number of nodes that crash', [0, NODES_MAX - 1], [1]),
    powerOff: toggle('take down the whole machine, so connections time out'),
    ...TUNING,
    latency: LATENCY,
    until: { ...UNTIL, help: `time limit after the crash (default: ${WAIT_MS / 1000}s)` },
    maxRounds: MAX_ROUNDS,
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
    cpuMsPerNodePerSecond: 2,
    observedMs: 0,
    falseSuspicionsPerNodeHour: ANY_SCALE,
    falseDeathsPerNodeHour: ANY_SCALE,
  },
  run(setting, { own }) {
    const untilMs = limitMsOf(setting, roundMsOf(setting, own));
    const options = { ...setting, latency: latencyOf(setting), untilMs };
    return isOwn(setting.design)
      ? own!.detect(options, designConfig(setting))
      : simulate({ ...options, tuning: { [setting.design]: designConfig(setting) } });
  },
  cost(setting) {
    // Only a run without a crash is sure to reach its limit.
    if (setting.crash > 0) return detectCost(setting);
    const untilMs = limitMsOf(setting, roundMsOf(setting)) ?? WAIT_MS;
    return detectCost(setting, (CRASH_MS + untilMs) / 1000);
  },
  // Results saved by 0.5 have no `finished`.
  ending: ({ allDeadMs, crash, observedMs }) => ({
    observedMs,
    finished: crash === 0 || allDeadMs !== null,
  }),
  complete(setting) {
    const { crash, nodes } = setting;
    checkLimit(setting);
    if (crash < nodes) return checkSetting(setting);
    return refuse(`crash: expected 0 to ${nodes - 1}: one of the ${nodes} nodes must survive`);
  },
  warnings: ignoredSettings,
  theory: (setting) =>
    setting.design === 'heartbeat' && setting.crash > 0
      ? { allDeadMs: { value: heartbeatTimes(setting).cleanupTimeoutMs, formula: '--dead-after' } }
      : {},
};
