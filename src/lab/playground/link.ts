/**
 * A run as the end of an address: `#v1&nodes=1000&loss=0.05&seed=7&do=crash:3@2600,heal@4000`.
 *
 * Settings that are missing have their default. The order does not matter.
 */
import { UsageError } from '../../core/index.ts';
import { nearestName } from '../../core/setting-text.ts';
import { RUMOR_MODES } from '../../systems/rumor/config.ts';
import { type Action, type Click, nodeRanges } from './clicks.ts';
import { PRESETS, type PresetName } from './presets.ts';
import { rivalPreset, rivalsOf, type Rival } from './rival.ts';
import { completeSettings, givenIn, hasSetting, LIMITS, nodesMaxOf, SPREADS } from './settings.ts';
import type { PlaygroundSettings } from './settings.ts';

export interface LinkedRun {
  readonly settings: PlaygroundSettings;
  readonly clicks: readonly Click[];
  /** Build that made the link. The run can differ in another build. */
  readonly build: string;
  /** Second system, mode or spread to compare with, under the same conditions. */
  readonly rival?: Rival | undefined;
}

const VERSION = 'v1';
const PRESET_NAMES = Object.keys(PRESETS) as PresetName[];

const NUMBERS = {
  nodes: 'nodes',
  fanout: 'fanout',
  interval: 'intervalMs',
  loss: 'loss',
  latency: 'latencyMs',
  seed: 'seed',
} as const;

const KEYS = [
  'question',
  'preset',
  'mode',
  'spread',
  'rival',
  ...Object.keys(NUMBERS),
  'do',
  'build',
];

export function linkOf({ build, clicks, rival, settings }: LinkedRun): string {
  const { latencyMs, loss, nodes, preset, question, seed } = settings;
  const { fanout, intervalMs, mode, spread } = givenIn(settings);
  const usual = completeSettings();
  const parts: readonly (readonly [string, string | number | undefined, boolean])[] = [
    ['question', question, question !== usual.question],
    ['preset', preset, true],
    ['mode', mode, hasSetting(settings, 'mode')],
    ['spread', spread, hasSetting(settings, 'spread')],
    ['rival', rival, true],
    ['nodes', nodes, true],
    ['fanout', fanout, hasSetting(settings, 'fanout')],
    ['interval', intervalMs, hasSetting(settings, 'intervalMs')],
    ['loss', loss, true],
    ['latency', latencyMs, latencyMs !== usual.latencyMs],
    ['seed', seed, true],
    ['do', clicks.map(clickText).join(','), clicks.length > 0],
    ['build', encodeURIComponent(build), build !== ''],
  ];
  const given = parts
    .filter(([, value, isGiven]) => isGiven && value !== undefined)
    .map(([key, value]) => `${key}=${value}`);
  return `#${[VERSION, ...given].join('&')}`;
}

/**
 * Reads a link, or only its end.
 *
 * @throws UsageError with one sentence that says what is wrong
 */
export function parseLink(link: string): LinkedRun {
  const fields = fieldsIn(link, KEYS);
  const settings = settingsIn(fields);
  const clicks = (fields.get('do') ?? '').split(',').filter((text) => text !== '');
  return {
    settings,
    clicks: clicks.map((text) => parseClick(text, settings)),
    build: fields.get('build') ?? '',
    rival: choiceIn(fields, 'rival', rivalsOf(settings)),
  };
}

function settingsIn(fields: ReadonlyMap<string, string>): PlaygroundSettings {
  const question = choiceIn(fields, 'question', ['news', 'members'] as const);
  const preset = choiceIn(fields, 'preset', PRESET_NAMES);
  const numbers: { -readonly [K in keyof typeof LIMITS]?: number } = {};
  for (const [key, setting] of Object.entries(NUMBERS)) {
    const value = numberIn(fields, key, LIMITS[setting]);
    if (value !== undefined) numbers[setting] = value;
  }
  const settings = completeSettings({
    ...(question !== undefined && { question }),
    ...(preset !== undefined && { preset }),
    mode: choiceIn(fields, 'mode', RUMOR_MODES),
    spread: choiceIn(fields, 'spread', SPREADS),
    ...numbers,
  });
  for (const key of ['mode', 'spread'] as const) {
    if (fields.has(key) && !hasSetting(settings, key))
      refuse(`${key}: ${settings.preset} only supports this with question=news`);
  }
  const rival = choiceIn(fields, 'rival', rivalsOf(settings));
  for (const name of [settings.preset, rivalPreset(rival)]) {
    const nodesMax = name === undefined ? Infinity : nodesMaxOf(name, settings.question);
    const nodes = numbers.nodes ?? settings.nodes;
    if (nodes > nodesMax) refuse(`nodes: must be at most ${nodesMax} for ${name}`);
  }
  return settings;
}

export function fieldsIn(link: string, keys: readonly string[]): ReadonlyMap<string, string> {
  const [version, ...parts] = link.slice(link.indexOf('#') + 1).split('&');
  if (version !== VERSION) refuse(`this link begins with "${version}" instead of "${VERSION}"`);
  const fields = new Map<string, string>();
  for (const part of parts.filter((part) => part !== '')) {
    const [key = '', value = ''] = splitAt(part, '=');
    if (!keys.includes(key)) {
      const nearest = nearestName(key, keys);
      refuse(
        `unknown parameter "${key}"${nearest === undefined ? '' : `: did you mean ${nearest}?`}`,
      );
    }
    fields.set(key, decoded(value));
  }
  return fields;
}

export function numberIn(
  fields: ReadonlyMap<string, string>,
  key: string,
  [low, high]: readonly [number, number],
): number | undefined {
  const text = fields.get(key);
  if (text === undefined) return undefined;
  const value = Number(text);
  const isFraction = key === 'loss';
  const isNumber = text !== '' && (isFraction || Number.isInteger(value));
  if (!isNumber || !(value >= low && value <= high)) {
    refuse(`${key}: must be a ${isFraction ? '' : 'whole '}number from ${low} to ${high}`);
  }
  return value;
}

export function choiceIn<T extends string>(
  fields: ReadonlyMap<string, string>,
  key: string,
  choices: readonly T[],
): T | undefined {
  const text = fields.get(key);
  if (text === undefined || choices.includes(text as T)) return text as T | undefined;
  return refuse(`${key}: must be one of ${choices.join(', ')}`);
}

/** `crash:3@2600`, or `partition:0-49.70@3000` for several nodes. */
function clickText(click: Click): string {
  if (click.type === 'heal') return `heal@${click.atMs}`;
  const ranges = nodeRanges(click.nodes).map(([first, last]) =>
    first === last ? first : `${first}-${last}`,
  );
  return `${click.type}:${ranges.join('.')}@${click.atMs}`;
}

const ACTIONS = [
  'publish',
  'crash',
  'power-off',
  'pause',
  'resume',
  'restart',
  'partition',
] as const;
const CLICK = /^([a-z-]+)(?::([\d.-]+))?@(\d{1,9})$/;

function parseClick(text: string, { nodes, question }: PlaygroundSettings): Click {
  const [, type, ranges, time] = CLICK.exec(text) ?? [];
  const atMs = Number(time);
  if (type === 'heal' && ranges === undefined) return { type, atMs };
  const action = ACTIONS.find((name) => name === type);
  if (action === undefined || ranges === undefined) {
    return refuse(`do: "${short(text)}" is not an action such as crash:3@2600 or heal@4000`);
  }
  if (action === 'publish' && question === 'members') {
    return refuse('do: publish needs question=news');
  }
  const chosen = ranges.split('.').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number);
    if (!(first! <= last! && last! < nodes) || range === '') {
      return refuse(`do: "${short(text)}" needs nodes from 0 to ${nodes - 1}`);
    }
    return Array.from({ length: last! - first! + 1 }, (_, i) => first! + i);
  });
  return { type: action, nodes: chosen, atMs } satisfies Action & Click;
}

function splitAt(text: string, separator: string): readonly string[] {
  const at = text.indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return refuse(`"${short(text)}" is not a valid part of a link`);
  }
}

/** Keeps errors readable. */
function short(text: string): string {
  return text.length > 40 ? `${text.slice(0, 40)}…` : text;
}

function refuse(problem: string): never {
  throw new UsageError('BAD_OPTION', problem);
}
