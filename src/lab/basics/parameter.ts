/** The parameters of experiments. Flags and options in code follow the same rules. */
import { UsageError } from '../../core/index.ts';
import { parseDuration, parseNumber, parseShare } from '../../core/setting-text.ts';

export interface Parameter<T = unknown> {
  readonly help: string;
  /** Names the value in `--help`. A switch has none. */
  readonly placeholder?: string;
  /** Tells the user what is valid, after a bad value. */
  readonly advice: string;
  readonly defaults?: readonly T[] | undefined;
  /** The defaults in `--help`, if they need a unit. */
  readonly defaultsText?: string | undefined;
  /** Default step of a range such as `1..10`. Without it, the parameter takes no ranges. */
  readonly step?: number;
  /** True for a choice of designs that excludes the user's own protocols. */
  readonly isBuiltInOnly?: boolean;
  /** Returns undefined for a bad value. */
  read(text: string): T | undefined;
}

export function whole(
  help: string,
  [min, max]: readonly [number, number],
  defaults?: readonly number[],
): Parameter<number> {
  const read = (text: string): number | undefined => {
    const value = parseNumber(text.replace(/k$/i, 'e3')) ?? Number.NaN;
    return Number.isInteger(value) && value >= min && value <= max ? value : undefined;
  };
  const advice = `Expected a whole number from ${min} to ${max}.`;
  return { help, placeholder: 'n', advice, defaults, step: 1, read };
}

export function time(help: string, defaults?: readonly number[]): Parameter<number> {
  const read = (text: string): number | undefined => below(Infinity, parseDuration(text));
  const advice = 'Expected a duration such as 20ms or 0.5s.';
  const defaultsText = defaults?.map((ms) => `${ms / 1000}s`).join();
  return { help, placeholder: 'time', advice, defaults, defaultsText, step: 1000, read };
}

export function choice<T extends string>(
  help: string,
  names: readonly T[],
  defaults?: readonly T[],
): Parameter<T> {
  return {
    help: `${help}: ${names.join(', ')}`,
    placeholder: 'name',
    advice: `Choose from ${names.join(', ')}.`,
    defaults,
    read: (text) => names.find((name) => name === text),
  };
}

export function toggle(help: string): Parameter<boolean> {
  const read = (text: string): boolean | undefined => [true, false].find((on) => `${on}` === text);
  return { help, advice: 'Use true or false.', read };
}

export function sizes(min: number, max: number, defaults?: readonly number[]): Parameter<number> {
  return whole(`cluster size, ${min} to ${max}`, [min, max], defaults);
}

export function fanouts(max: number, defaults?: readonly number[]): Parameter<number> {
  return whole('peers each node contacts per round', [1, max], defaults);
}

export const LOSS: Parameter<number> = {
  help: 'packet loss, such as 0.05 or 5%',
  placeholder: 'p',
  advice: 'Expected at least 0 and less than 1, such as 0.05 or 5%.',
  defaults: [0],
  step: 0.1,
  read: (text) => below(1, parseShare(text)),
};

/** A fraction of the nodes, without a default. */
export function share(help: string): Parameter<number> {
  return { ...LOSS, help, defaults: undefined };
}

/** Returns the number of failed nodes, and refuses a share that leaves nobody to gossip with. */
export function checkFailed(nodes: number, fraction = 0): number {
  const count = Math.round(nodes * fraction);
  return count > 0 && nodes - count < 2 ? refuse('failed: at least two nodes must stay up') : count;
}

const RUNS_MAX = 100_000;
/** Leaves room for the seeds of further runs. */
export const SEED_MAX = Number.MAX_SAFE_INTEGER - RUNS_MAX;
export const RUNS = whole('runs per setting, with consecutive seeds', [1, RUNS_MAX]);
export const SEED = whole('random seed; the same seed gives the same run', [0, SEED_MAX]);
/** Ten thousand nodes that know each other have 10^8 entries: the memory of a large machine. */
export const NODES_MAX = 10_000;

export function readValue<T>(parameter: Parameter<T>, text: string): T {
  return parameter.read(text.trim()) ?? refuse(parameter.advice);
}

/** Reads a value that was passed in code. */
export function readOption<T>(name: string, parameter: Parameter<T>, value: unknown): T {
  const text = String(value);
  return parameter.read(text) ?? refuse(`${name}: '${text}' is invalid. ${parameter.advice}`);
}

/** Reads a list such as `1,2,5`. Items can be ranges: `1..10`, `0..30%:5%`. Drops duplicates. */
export function readList<T>(parameter: Parameter<T>, text: string): T[] {
  if (/[,，]$/.test(text)) refuse('Write the list without spaces.');
  if (/\d,000\b/.test(text))
    refuse(`Commas separate values: write ${text.replaceAll(',000', '000')}.`);
  return [...new Set(text.split(/[,，]/).flatMap((item) => readItem(parameter, item)))];
}

function readItem<T>(parameter: Parameter<T>, text: string): T[] {
  if (parameter.step && /^\d*\.?\d+(%|m?s)?[-:]\d/.test(text))
    refuse('Write a range as 1..5, or with a step as 0..50%:10%.');
  const [, first, last, by] = /^([^:]+?)\.\.([^.:][^:]*)(?::(.+))?$/.exec(text) ?? [];
  if (first === undefined || parameter.step === undefined) return [readValue(parameter, text)];
  const [from, to] = [Number(readValue(parameter, first)), Number(readValue(parameter, last!))];
  if (from > to) refuse(`The range is backwards: write ${last}..${first}.`);
  const step = by === undefined ? parameter.step : Number(parameter.read(by) ?? by);
  const steps = withoutNoise((to - from) / step);
  if (!(step > 0) || !(by === undefined ? Number.isInteger(steps) : steps >= 1))
    refuse('Add a step that fits the range, as in 10..50:10, 0..5%:1% or 1s..2s:250ms.');
  if (steps >= RANGE_VALUES_MAX)
    refuse(
      `A range is limited to ${RANGE_VALUES_MAX} values: use a list or a step, as in 10..50:10.`,
    );
  return Array.from({ length: Math.floor(steps) + 1 }, (_, i) =>
    readValue(parameter, `${withoutNoise(from + i * step)}`),
  );
}

/** More points than a chart can show. */
const RANGE_VALUES_MAX = 1000;

/** Makes 3 × 0.1 equal to 0.3. */
function withoutNoise(value: number): number {
  return Number(value.toPrecision(12));
}

function below(limit: number, value = Number.NaN): number | undefined {
  return value >= 0 && value < limit ? value : undefined;
}

export function refuse(why: string): never {
  throw new UsageError('BAD_OPTION', why);
}
