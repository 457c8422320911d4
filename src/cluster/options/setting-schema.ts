/** Schemas of settings. Each accepts a value of its type, or the text that stands for it. */
import { PRESETS } from '../../membership/contract/config.ts';
import { z } from 'zod';
import { formatAddress } from '../../core/index.ts';
import {
  nearestName,
  parseDuration,
  parseNumber,
  parseSwitch,
  parseTags,
  splitList,
} from '../../core/setting-text.ts';
import { withoutSecrets } from '../../core/without-secrets.ts';

/** Returns an optional setting. An empty text and `null` count as not given. */
function setting<T extends z.ZodType>(parse: (text: string) => unknown, type: T) {
  const read = (value: unknown): unknown => {
    if (value === null) return undefined;
    if (typeof value !== 'string') return value;
    return value.trim() === '' ? undefined : (parse(value) ?? value);
  };
  return z.preprocess(read, type.optional()).optional();
}

/** Adds the wrong value to the advice. */
function instead(advice: string) {
  const error = ({ input }: { readonly input?: unknown }): string => {
    if (typeof input === 'object' && input !== null) {
      return `expected ${advice}, not ${Array.isArray(input) ? 'a list' : 'an object'}`;
    }
    // A secret that is cut off has lost its form. An address can have a password before `@`.
    const hidden = withoutSecrets(String(input));
    const text = hidden.replace(/^([^:]*:)(?!\/\/).*@/s, '$1[hidden]@').slice(0, TEXT_LENGTH_MAX);
    if (input === undefined) return `is missing: expected ${advice}`;
    return `expected ${isBareIpv6(text) ? `[${text}], with brackets` : advice}, not ${text}`;
  };
  return { error };
}

/** Enough to recognise a wrong value. */
const TEXT_LENGTH_MAX = 100;

/** Says what to give, for schemas without an own text. */
export function adviceFor(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case 'invalid_type':
      return instead(TYPES[issue.expected] ?? issue.expected).error(issue);
    case 'invalid_value':
      return instead(`one of ${issue.values.join(', ')}`).error(issue);
    default:
      return undefined;
  }
}

const TYPES: Readonly<Record<string, string>> = {
  array: 'a list',
  boolean: 'true or false',
  int: 'a whole number',
  number: 'a number',
  object: 'an object',
  record: 'an object',
  string: 'a string',
};

function isBareIpv6(text: string): boolean {
  return text.includes(':') && formatAddress(text, 1) !== undefined;
}

const trimmed = (text: string): string => text.trim();

export const textSetting = setting(trimmed, z.string(instead('a string')));
export const numberSetting = setting(parseNumber, z.number(instead('a number')));
export const switchSetting = setting(parseSwitch, z.boolean(instead('true or false')));

export function choiceSetting<const T extends readonly string[]>(choices: T) {
  return setting(trimmed, z.enum(choices, instead(`one of ${choices.join(', ')}`)));
}

/** Returns a setting in milliseconds. */
export function durationSetting(low = 0, high = Number.MAX_SAFE_INTEGER) {
  const range = high === Number.MAX_SAFE_INTEGER ? '' : ` from ${low} to ${high}`;
  const error = instead(`a number of milliseconds${range}, or a time such as 5s`);
  return setting(parseDuration, z.number(error).min(low, error).max(high, error));
}

/** Returns a text that `isValid` accepts. `advice` says what to give otherwise. */
export function checkedText(isValid: (text: string) => boolean, advice: string): z.ZodString {
  const error = instead(advice);
  return z.string(error).refine(isValid, error);
}

export function checkedTextSetting(isValid: (text: string) => boolean, advice: string) {
  return setting(trimmed, checkedText(isValid, advice));
}

/** Returns a list. One item needs no list, and a text can hold several, separated by commas. */
export function listSetting(item: z.ZodString, countMax = Infinity) {
  const list = z
    .array(item)
    .max(countMax, `expected at most ${countMax} values`)
    .readonly()
    .optional();
  const read = (value: unknown): unknown => {
    const items = splitItems(value);
    return Array.isArray(items) && items.length === 0 ? undefined : items;
  };
  return setting(splitList, z.preprocess(read, list));
}

function splitItems(value: unknown): unknown {
  const split = (item: unknown): unknown => (typeof item === 'string' ? splitList(item) : item);
  return value === undefined ? undefined : [value].flat().flatMap(split);
}

/** Never counts as not given, because the node would run without protection. */
export function secretsSetting(advice: string) {
  return protectingList(z.string(advice));
}

/** Returns a list that stays given if it is empty, because leaving it out allows more. */
export function protectingList(item: z.ZodString) {
  const read = (value: unknown): unknown =>
    value === undefined ? value : splitItems([value ?? []].flat());
  return z.preprocess(read, z.array(item).readonly().optional()).optional();
}

/** Returns a text that must not be empty. */
export function requiredText(advice: string) {
  const trim = (value: unknown): unknown => (typeof value === 'string' ? value.trim() : value);
  return z.preprocess(trim, z.string(advice).min(1, advice));
}

/** Refuses `__proto__` first, because a record silently drops this key. */
export const tagsSchema = z
  .unknown()
  .refine(
    (tags) => !Object.hasOwn(Object(tags) as object, '__proto__'),
    '__proto__ cannot be a key',
  )
  .pipe(
    z.record(
      z.string(),
      z.string(instead('a string')),
      instead('`key: value` pairs, or key=value'),
    ),
  );

/** Returns tags: an object, or `key=value` pairs. */
export const tagsSetting = setting(trimmed, z.preprocess(readTags, tagsSchema));

function readTags(given: unknown, context: z.RefinementCtx): unknown {
  const texts = [given].flat();
  if (!texts.every((text) => typeof text === 'string')) return given;
  try {
    return parseTags(texts);
  } catch (error) {
    context.addIssue((error as Error).message);
    return z.NEVER;
  }
}

/** Returns a group of settings. Without content, as if all its lines are comments, it is empty. */
export function groupSetting<T extends z.ZodType>(group: T) {
  return setting(trimmed, group);
}

/** Returns an object of settings. It refuses an unknown name with the nearest known one. */
export function settingsObject<S extends z.core.$ZodLooseShape>(shape: S) {
  const names = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => unknownNameText(key, names)).join('; ')
        : instead('an options object').error(issue),
  });
}

function unknownNameText(name: string, known: readonly string[]): string {
  const other = FLAG_NAMES[name] ?? '';
  if (known.length === 0) return `unknown option \`${name}\`: no options are accepted here`;
  const isZone = /^zones?$/.test(name);
  if (known.includes('tuning') && (isZone || Object.hasOwn(PRESETS.lan, name))) {
    const advice = isZone ? '`tags.zone` and `tuning.zones`' : `\`tuning.${name}\``;
    return `unknown option \`${name}\`: use ${advice}`;
  }
  const nearest = known.includes(other) ? other : nearestName(name, known);
  const advice =
    nearest === undefined ? `choose one of ${known.join(', ')}` : `did you mean \`${nearest}\`?`;
  return `unknown option \`${name}\`: ${advice}`;
}

/** Flags of the agent with quite another name than the option. */
const FLAG_NAMES: Readonly<Record<string, string>> = { join: 'seeds' };
