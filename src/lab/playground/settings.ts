import { HEARTBEAT_DEFAULTS } from '../../systems/heartbeat/config.ts';
import type { RumorConfig, RumorMode } from '../../systems/rumor/config.ts';
import { PRESETS, type Pace, type PlaygroundPreset, type PresetName } from './presets.ts';

/** `news`: how fast does news reach all? `members`: how fast do all detect a failure? */
export type Question = 'news' | 'members';

export const SPREADS = ['anti-entropy', 'rumor'] as const;
/** `anti-entropy`: nodes never stop to exchange the news. `rumor`: they stop after a while. */
export type Spread = (typeof SPREADS)[number];

export interface PlaygroundSettings {
  readonly question: Question;
  readonly preset: PresetName;
  readonly mode: RumorMode;
  readonly spread: Spread;
  readonly nodes: number;
  /** Number of nodes that a node contacts in each round. */
  readonly fanout: number;
  /** Time from one round to the next. */
  readonly intervalMs: number;
  /** Fraction of messages lost, 0 to 0.95. */
  readonly loss: number;
  /** Mean time that a message travels. */
  readonly latencyMs: number;
  readonly seed: number;
  readonly scene?: Scene | undefined;
}

/** What the run of a lesson has in addition. */
export interface Scene {
  readonly name: SceneName;
  /** Each scene says what it means. */
  readonly value?: number;
  /** The news, as `key=value`. */
  readonly write?: string | undefined;
  /** The part that is worth playing. */
  readonly fromMs?: number;
  readonly untilMs?: number;
  readonly latency?: Latency;
}

interface Latency {
  readonly type: 'uniform';
  readonly minMs: number;
  readonly maxMs: number;
}

export type SceneName =
  | 'strangers'
  | 'heartbeats'
  | 'record'
  | 'repair'
  | 'broken-link'
  | 'partition'
  | 'slots'
  | 'zones'
  | 'interval'
  | 'service';

/** Lowest and highest values. `nodesMaxOf` can be lower. */
export const LIMITS = {
  nodes: [2, 50_000],
  fanout: [1, 20],
  intervalMs: [10, 10_000],
  loss: [0, 0.95],
  latencyMs: [0, 5000],
  seed: [0, 2 ** 32 - 1],
} as const;

const NODES_DEFAULT = { news: 1000, members: 50 };

/** With more nodes, the labels of packets hide each other. */
const CLOSE_UP_NODES_MAX = 12;

/** Rounds of rumor mongering in a system without a rule of its own: few, so it misses nodes. */
export const RUMOR_ROUNDS = 3;

/** Leaves these settings to the preset. */
const AS_PRESET = { fanout: undefined, intervalMs: undefined, mode: undefined, spread: undefined };

/** Values that people chose. */
export type GivenSettings = {
  readonly [K in keyof PlaygroundSettings]?: PlaygroundSettings[K] | undefined;
};

/**
 * Completes and limits settings. Fanout, interval, mode and spread default to those of the preset.
 *
 * @param rival second system, which runs with as many nodes
 */
export function completeSettings(
  given: GivenSettings = {},
  rival?: PresetName,
): PlaygroundSettings {
  const { question = 'news', preset = 'hearsay', loss = 0.05, latencyMs = 10, seed = 1 } = given;
  const nodesMax = nodesMaxOf(preset, question, rival);
  const nodes = Math.min(given.nodes ?? NODES_DEFAULT[question], nodesMax);
  const pace = paceOf(preset, question, nodes);
  const fanout = Math.min(given.fanout ?? pace.fanout, nodes - 1);
  const { intervalMs = pace.intervalMs } = given;
  const { news } = PRESETS[preset];
  const { mode = question === 'news' ? news.mode : HEARTBEAT_DEFAULTS.mode } = given;
  const { spread = news.stop === 'none' ? 'anti-entropy' : 'rumor' } = given;
  const all = { question, preset, mode, spread, nodes, fanout, intervalMs, loss, latencyMs, seed };
  return given.scene === undefined ? all : { ...all, scene: given.scene };
}

/** Returns the settings that are not those of the preset anyway. */
export function givenIn(settings: PlaygroundSettings): GivenSettings {
  const usual = completeSettings({ ...settings, ...AS_PRESET });
  return {
    ...settings,
    mode: settings.mode === usual.mode ? undefined : settings.mode,
    spread: settings.spread === usual.spread ? undefined : settings.spread,
    fanout: settings.fanout === usual.fanout ? undefined : settings.fanout,
    intervalMs: settings.intervalMs === usual.intervalMs ? undefined : settings.intervalMs,
  };
}

/** Another system or question comes with its own way to gossip, but keeps the nodes. */
export function changeGiven(given: GivenSettings, changes: GivenSettings): GivenSettings {
  const before = completeSettings(given);
  const { preset, question } = { ...before, ...changes };
  if (preset === before.preset && question === before.question) return { ...given, ...changes };
  const { nodes = before.nodes } = given;
  return { ...given, nodes, ...AS_PRESET, ...changes };
}

/** Fanout and interval of a system by default. */
function paceOf(preset: PresetName, question: Question, nodes: number): Pace {
  const { members, news }: PlaygroundPreset = PRESETS[preset];
  return question === 'news' ? news.pace(nodes) : members.pace;
}

/** Largest cluster of a system, or of two that are compared. */
export function nodesMaxOf(preset: PresetName, question: Question, rival = preset): number {
  return Math.min(PRESETS[preset][question].nodesMax, PRESETS[rival][question].nodesMax);
}

/** True if the cluster is small enough to show each name, packet and member list. */
export function isCloseUp({ nodes }: PlaygroundSettings): boolean {
  return nodes <= CLOSE_UP_NODES_MAX;
}

/** A close-up of the news shows a record, also outside the lessons. */
export function sceneIn(settings: PlaygroundSettings): Scene | undefined {
  const hasRecord = settings.question === 'news' && isCloseUp(settings);
  return settings.scene ?? (hasRecord ? { name: 'record' } : undefined);
}

/** Rule by which a node stops to spread the news. */
export function stopOf({
  nodes,
  preset,
  spread,
}: PlaygroundSettings): Pick<RumorConfig, 'stop' | 'k'> {
  const { news }: PlaygroundPreset = PRESETS[preset];
  if (spread === 'anti-entropy') return { stop: 'none', k: 1 };
  if (news.stop === 'none') return { stop: 'blind-counter', k: RUMOR_ROUNDS };
  return { stop: news.stop, k: news.k(nodes) };
}

/**
 * Number of rounds in which a node spreads the news; Infinity if it does not stop. Undefined if it
 * depends on chance: on the requests of others, or on room in messages.
 */
export function spreadingRounds(settings: PlaygroundSettings): number | undefined {
  const { k, stop } = stopOf(settings);
  if (stop === 'none') return Infinity;
  if (settings.mode !== 'push' || roomOf(settings) < 1) return undefined;
  return stop === 'blind-counter' ? k : Math.ceil(k / settings.fanout);
}

/** Fraction of messages with room for the news. */
export function roomOf({ nodes, preset }: PlaygroundSettings): number {
  const { news }: PlaygroundPreset = PRESETS[preset];
  return news.room?.(nodes) ?? 1;
}

/** Time that messages travel: between half and one and a half times the mean. */
export function latencyOf({ latencyMs, scene }: PlaygroundSettings): Latency {
  return scene?.latency ?? { type: 'uniform', minMs: latencyMs / 2, maxMs: latencyMs * 1.5 };
}

/** True if the system has this setting, so that a control makes sense. */
export function hasSetting(
  { preset, question }: Pick<PlaygroundSettings, 'preset' | 'question'>,
  setting: 'fanout' | 'intervalMs' | 'mode' | 'spread',
): boolean {
  const { members }: PlaygroundPreset = PRESETS[preset];
  return question === 'news' || setting in members.options;
}
