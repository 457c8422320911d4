/** Settings that have one name in all experiments, and their options in each design. */
import { definedOnly } from '../../core/defined-only.ts';
import type { LatencyModel } from '../../core/network/latency.ts';
import { parseShare } from '../../core/setting-text.ts';
import type { Row } from '../../core/table.ts';
import { HEARTBEAT_DEFAULTS, HEARTBEAT_MODES } from '../../systems/heartbeat/config.ts';
import type { HeartbeatConfig, HeartbeatMode } from '../../systems/heartbeat/config.ts';
import { DESIGN_NAMES, openTrial, type DesignName } from '../designs/trial.ts';
import type { Lists } from './experiment.ts';
import { choice, fanouts, LOSS, refuse, sizes, time, whole } from '../basics/parameter.ts';
import type { Parameter } from '../basics/parameter.ts';
import { DESIGN_OPTIONS } from '../designs/design-options.ts';
import { systemKey } from '../designs/system-names.ts';
import { isQuota, QUOTA_TEXT } from '../../sim/cpu/cpu-model.ts';
import { NODES_MAX } from '../../sim/scenario/scenario-format.ts';

/** Times are in milliseconds. */
export interface CommonSetting {
  readonly design: DesignName;
  readonly mode?: HeartbeatMode | undefined;
  readonly fanout?: number | undefined;
  readonly interval?: number;
  readonly heartbeatInterval?: number;
  readonly suspectAfter?: number;
  readonly deadAfter?: number;
}

export const DESIGN: Parameter<DesignName> = {
  ...choice('a file such as ./agent.mjs, or a built-in protocol', DESIGN_NAMES, ['heartbeat']),
  read: (text) => DESIGN_NAMES.find((name) => name === systemKey(text)),
};

export const TIMES = {
  interval: time('length of a gossip round (heartbeat design: 500ms)'),
  heartbeatInterval: time('time between heartbeats (heartbeat design: 1s)'),
  suspectAfter: time(
    'suspicion timeout (heartbeat design: 10 rounds or 5 heartbeats, at least 5s)',
  ),
  deadAfter: time('failure timeout (heartbeat design: 2 × --suspect-after)'),
};

export const TUNING = {
  // A user's own protocol may have other modes, so `checkSetting` checks this one.
  mode: { ...choice('direction', HEARTBEAT_MODES), read: (text: string) => text as HeartbeatMode },
  fanout: fanouts(64),
  ...TIMES,
};

/** How a run is observed, as opposed to how the protocol is tuned. */
export interface LimitSetting {
  readonly latency?: number;
  readonly cpu?: number;
  readonly maxRounds?: number;
  readonly until?: number;
}

export const LATENCY = time('one-way latency of every packet (default: 1 to 20 ms)');
export const UNTIL = time('maximum simulated time');
export const MAX_ROUNDS = whole('maximum gossip rounds, instead of --until', [1, 1_000_000]);
/** Longer runs take hours, even with a few nodes. */
const UNTIL_MS_MAX = 7 * 86_400_000;

export const CPU: Parameter<number> = {
  help: 'CPU quota per node, such as 0.1 or 10% of a core (default: computing is free)',
  placeholder: 'quota',
  advice: `Expected ${QUOTA_TEXT}, such as 0.1 or 10%.`,
  step: 0.1,
  read(text) {
    const quota = parseShare(text) ?? Number.NaN;
    return isQuota(quota) ? quota : undefined;
  },
};

export const SCENARIO_PARAMETERS = {
  nodes: sizes(1, NODES_MAX),
  design: DESIGN,
  loss: LOSS,
  latency: LATENCY,
  cpu: CPU,
  ...TUNING,
};

type OptionNames = Readonly<Record<string, string>>;

const OPTION_NAMES: Readonly<Record<string, OptionNames>> = {
  heartbeat: {
    mode: 'mode',
    fanout: 'fanout',
    interval: 'gossipIntervalMs',
    heartbeatInterval: 'heartbeatIntervalMs',
    suspectAfter: 'failureTimeoutMs',
    deadAfter: 'cleanupTimeoutMs',
  },
  hearsay: { fanout: 'gossipFanout', interval: 'gossipIntervalMs' },
  serf: { fanout: 'gossipNodes', interval: 'gossipIntervalMs' },
  cassandra: { interval: 'gossipIntervalMs' },
  'redis-cluster': { suspectAfter: 'nodeTimeoutMs' },
  akka: { interval: 'intervalMs' },
  fabric: { fanout: 'fanout', interval: 'aliveIntervalMs', deadAfter: 'expirationMs' },
  dynamo: { interval: 'gossipIntervalMs' },
  rumor: { mode: 'mode', fanout: 'fanout', interval: 'intervalMs' },
};

/** The names that the shipped examples use. */
const OWN_OPTION_NAMES: OptionNames = {
  ...OPTION_NAMES['rumor'],
  suspectAfter: 'suspectMs',
  deadAfter: 'deadMs',
};

export function isOwn(design: string): boolean {
  return !Object.hasOwn(OPTION_NAMES, design);
}

export function optionNames(design: string): OptionNames {
  return isOwn(design) ? OWN_OPTION_NAMES : OPTION_NAMES[design]!;
}

/** Translates a setting into the options of its design. Drops a mode or fanout that it lacks. */
export function designConfig(setting: CommonSetting, base: Row = {}): Row {
  const { design } = setting;
  const names = optionNames(design);
  const lacking = Object.keys(TIMES).find((name) => name in setting && !(name in names));
  if (lacking !== undefined) {
    const remedy = isOwn(design)
      ? 'use --set, as in --set heartbeatMs=2s'
      : `\`hearsay sim designs ${design}\` lists the options for \`hearsay sim sweep --vary\``;
    refuse(`${lacking}: ${design} has no such setting: ${remedy}`);
  }
  const given = Object.entries(setting).filter(([name]) => name in names);
  const hasTimes = design === 'heartbeat' && given.some(([name]) => name in TIMES);
  return {
    ...(hasTimes && heartbeatTimes(setting)),
    ...base,
    ...(definedOnly(Object.fromEntries(given.map(([name, value]) => [names[name], value]))) as Row),
  };
}

/** Lets the design check its options. Returns the setting without a mode that has no effect. */
export function checkSetting<S extends CommonSetting>(setting: S): S {
  const { design, mode } = setting;
  const tuning = { [design]: designConfig(setting) };
  if (isOwn(design)) return setting;
  if (mode !== undefined && !HEARTBEAT_MODES.includes(mode)) refuse(`mode: ${TUNING.mode.advice}`);
  openTrial({ design, nodes: 1, seed: 0, start: 'seeded', tuning });
  return design === 'heartbeat' ? setting : { ...setting, mode: undefined };
}

/** @throws UsageError if the time limit is zero, too long or set twice */
export function checkLimit({ maxRounds, until }: LimitSetting): void {
  if (until === undefined) return;
  if (maxRounds !== undefined) refuse('until: use either --until or --max-rounds');
  if (until < 1 || until > UNTIL_MS_MAX) refuse('until: expected a duration from 1ms to 168h');
}

/** The time limit that the user set, if any. */
export function limitMsOf({ maxRounds, until }: LimitSetting, roundMs: number): number | undefined {
  return maxRounds === undefined ? until : maxRounds * roundMs;
}

export function latencyOf({ latency }: LimitSetting): LatencyModel | undefined {
  return latency === undefined ? undefined : { type: 'constant', ms: latency };
}

/** Length of a gossip round. Redis has no option for it, and counts seconds. */
export function roundMsOf(
  { design, interval }: CommonSetting,
  own?: { readonly roundMs: number },
): number {
  if (interval !== undefined) return interval;
  if (isOwn(design)) return own?.roundMs ?? HEARTBEAT_DEFAULTS.gossipIntervalMs;
  const option = DESIGN_OPTIONS[design].find(
    ({ name }) => name === optionNames(design)['interval'],
  );
  return Number(option?.default ?? 1000);
}

export function ignoredSettings({ design = [], fanout, mode }: Lists<CommonSetting>): string[] {
  const lacking = (name: string): string[] => design.filter((one) => !(name in optionNames(one)));
  const [fixed, plain] = [lacking('fanout'), lacking('mode')];
  return [
    fanout && fixed.length > 0 && `fanout: ignored, because it is fixed in ${fixed.join(', ')}`,
    mode &&
      plain.length === design.length &&
      `mode: ignored, because only the heartbeat design has modes`,
  ].filter((text) => typeof text === 'string');
}

/** Default timeouts grow with the intervals, so that slow gossip causes no false positives. */
export function heartbeatTimes(
  setting: CommonSetting,
): Pick<HeartbeatConfig, keyof HeartbeatConfig & `${string}Ms`> {
  const { interval = HEARTBEAT_DEFAULTS.gossipIntervalMs } = setting;
  const { heartbeatInterval = HEARTBEAT_DEFAULTS.heartbeatIntervalMs } = setting;
  const silenceMs = Math.max(10 * interval, 5 * heartbeatInterval);
  const { suspectAfter = Math.max(silenceMs, HEARTBEAT_DEFAULTS.failureTimeoutMs) } = setting;
  const { deadAfter = 2 * suspectAfter } = setting;
  if (interval < 10) refuse('interval: expected at least 10ms, such as 1s');
  if (heartbeatInterval < 10) refuse('heartbeatInterval: expected at least 10ms, such as 1s');
  if (suspectAfter < 20) refuse('suspectAfter: expected at least 20ms, such as 5s');
  if (deadAfter <= suspectAfter)
    refuse(`deadAfter: must be longer than --suspect-after (${suspectAfter}ms)`);
  return {
    gossipIntervalMs: interval,
    heartbeatIntervalMs: heartbeatInterval,
    failureTimeoutMs: suspectAfter,
    cleanupTimeoutMs: deadAfter,
  };
}
