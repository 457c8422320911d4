/** Time and traffic until all lists agree again after many members have changed. */
import { parseNumber } from '../../core/setting-text.ts';
import { PRESETS } from '../../membership/contract/config.ts';
import {
  BURST_DEFAULTS,
  CHANGE_NAMES,
  completeBurst,
  RATES,
} from '../studies/burst/burst-setting.ts';
import { SEEDS, type BurstSetting } from '../studies/burst/burst-setting.ts';
import { burst as simulate, type BurstResult } from '../studies/burst/burst.ts';
import { ANY_SCALE, pick, type Experiment } from '../runner/experiment.ts';
import { choice, LOSS, NODES_MAX, refuse, sizes, time, whole } from '../basics/parameter.ts';
import { CPU } from '../runner/common-settings.ts';
import type { Parameter } from '../basics/parameter.ts';
import { burstCost } from '../runner/run-cost.ts';
import { systemKey } from '../designs/system-names.ts';

const DESIGN = choice('protocol', ['hearsay', 'serf'], [BURST_DEFAULTS.design]);
const RATE_MIN = 0.01;
const RATE: Parameter<number> = {
  help: `members changed per second (restart: ${RATES.restart}, churn: ${RATES.churn})`,
  placeholder: 'n',
  advice: `Expected a number from ${RATE_MIN} to ${NODES_MAX}.`,
  step: 1,
  read(text) {
    const rate = parseNumber(text) ?? Number.NaN;
    return rate >= RATE_MIN && rate <= NODES_MAX ? rate : undefined;
  },
};
/** From one short tag up to what both designs carry inside a member's record. */
const TAG_BYTES = [4, 500] as const;
const HOUR_MS = 3_600_000;

export const burst: Experiment<BurstSetting, BurstResult> = {
  parameters: {
    design: {
      ...DESIGN,
      isBuiltInOnly: true,
      read: (text) => DESIGN.read(systemKey(text) ?? text),
    },
    nodes: sizes(SEEDS + 1, NODES_MAX, [BURST_DEFAULTS.nodes]),
    change: choice('kind of change', CHANGE_NAMES, ['start', 'tags', 'restart', 'outage', 'merge']),
    count: whole('number of members that change (default: see below)', [1, NODES_MAX]),
    rate: RATE,
    tagBytes: whole(`bytes of tags per member, ${TAG_BYTES.join(' to ')}`, TAG_BYTES, [
      BURST_DEFAULTS.tagBytes,
    ]),
    tombstones: whole('departed members that hearsay remembers', [0, PRESETS.lan.tombstonesMax]),
    loss: LOSS,
    cpu: CPU,
    crash: whole('members that crash as well: 0 or 1', [0, 1], [BURST_DEFAULTS.crash]),
    crashAfter: time('earliest time of the crash (default: halfway, at least 1s)'),
    limit: time('simulated time to wait after the change and the crash', [BURST_DEFAULTS.limit]),
  },
  runs: 1,
  measures: {
    agreedMs: 0,
    crashKnownMs: 0,
    bytesPerNode: 0,
    busiestBytes: 0,
    cpuMsPerNode: 1,
    connectionsPerNode: 1,
    falseFailures: 0,
    observedMs: 0,
    bytesPerNodePerSecond: 0,
    falseFailuresPerNodeHour: ANY_SCALE,
  },
  run: (setting) => simulate(setting),
  cost: burstCost,
  ending: ({ finished, observedMs }) => ({ observedMs, finished }),
  complete(setting) {
    const { crashAfter = 0, limit } = setting;
    if (limit < 1000 || limit > HOUR_MS) refuse('limit: expected a duration from 1s to 1h');
    if (crashAfter > HOUR_MS) refuse('crashAfter: expected a duration from 0s to 1h');
    return completeBurst(setting);
  },
  warnings: ({ change, crash, crashAfter, rate }) => [
    ...(rate && !change!.some((one) => RATES[one])
      ? ['--rate only applies to restart and churn']
      : []),
    ...(crashAfter && !crash!.includes(1) ? ['--crash-after has no effect with --crash 0'] : []),
  ],
  // All rows need the same columns, although not every setting applies to every change.
  csv({ given, runs }) {
    const names = Object.keys(burst.parameters).filter((name) => name !== 'cpu' || name in given);
    return runs.map(({ result }) => ({ ...pick(result, names), ...result }));
  },
};
