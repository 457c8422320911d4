/**
 * Reads settings that are written as text. Flags, environment variables, YAML and programs share
 * these rules: spaces around a value do not count, and an empty value counts as not given.
 */
import { UsageError } from './errors.ts';

/** Returns the items between commas and line breaks. `\,` is a comma inside an item. */
export function splitList(text: string): string[] {
  // An error hides a misplaced private key, but would not recognise its single lines.
  return text.includes('PRIVATE KEY-----') ? [text] : splitAt(text, /(?<!\\)[,\n]/);
}

/**
 * Parses tags in the form `key=value`. Each text can hold several, separated by commas. A comma
 * belongs to the value before it, unless another tag follows.
 *
 * @throws UsageError BAD_OPTION
 */
export function parseTags(texts: readonly string[]): Record<string, string> {
  const entries = parseTagEntries(texts);
  const tags = Object.fromEntries(entries);
  const [key, value] = entries.find(([key, value]) => tags[key] !== value) ?? [];
  if (key === undefined) return tags;
  const text = `a tag has one value: choose ${key}=${value} or ${key}=${tags[key]}`;
  throw new UsageError('BAD_OPTION', text);
}

function parseTagEntries(texts: readonly string[]): (readonly [string, string])[] {
  return texts
    .flatMap((text) => splitAt(text, /(?<!\\)[,\n](?=[^,\n]*=|\s*(?:[,\n]|$))/))
    .map((text) => {
      const at = text.indexOf('=');
      const key = text.slice(0, Math.max(0, at)).trim();
      if (key !== '') return [key, text.slice(at + 1).trim()] as const;
      throw new UsageError('BAD_OPTION', `write tags as key=value, not ${text}`);
    });
}

function splitAt(text: string, separator: RegExp): string[] {
  const items = text.split(separator).map((item) => item.replaceAll('\\,', ',').trim());
  return items.filter((item) => item !== '');
}

/** Parses `yes` or `no`, and the other words that programs and templates write for them. */
export function parseSwitch(text: string): boolean | undefined {
  const word = text.trim().toLowerCase();
  if (['1', 'true', 'yes', 'on'].includes(word)) return true;
  return ['0', 'false', 'no', 'off'].includes(word) ? false : undefined;
}

export function parseNumber(text: string): number | undefined {
  return NUMBER.test(text.trim()) ? Number(text) : undefined;
}

/** Parses `0.05` or `5%`. */
export function parseShare(text: string): number | undefined {
  return parseNumber(text.replace(/\s*[%％]\s*$/, 'e-2'));
}

/**
 * Parses `500ms`, `5s`, `2 min`, `1h` or `1d`. Returns milliseconds.
 *
 * @param unit unit of a text without one
 */
export function parseDuration(text: string, unit: 'ms' | 's' = 'ms'): number | undefined {
  const [, digits = '', given = unit] = /^(.*?)\s*(ms|s|min|m|h|d)?$/i.exec(text.trim()) ?? [];
  const value = parseNumber(digits);
  return value === undefined ? undefined : value * (UNIT_MS[given.toLowerCase()] ?? Number.NaN);
}

const NUMBER = /^-?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:e[+-]?[0-9]+)?$/i;
const UNIT_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/**
 * Returns the known name that a user probably meant: another spelling, or with a few wrong letters.
 * Case, hyphens, underscores and a unit at the end do not count.
 */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  const wanted = plainName(name);
  const distances = known.map((other) => editDistance(wanted, plainName(other)));
  const least = Math.min(...distances);
  return least <= wanted.length / 2 ? known[distances.indexOf(least)] : undefined;
}

function plainName(name: string): string {
  return name.replaceAll(/[-_]|ms$/gi, '').toLowerCase();
}

/** Number of letters to insert, delete or replace, and of neighbours to swap. */
function editDistance(a: string, b: string): number {
  let before: readonly number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (const [i, letter] of [...a].entries()) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++) {
      const replaced = row[j]! + (letter === b[j] ? 0 : 1);
      const isSwapped = i > 0 && j > 0 && letter === b[j - 1] && a[i - 1] === b[j];
      const swapped = isSwapped ? before[j - 1]! + 1 : Infinity;
      next.push(Math.min(replaced, swapped, row[j + 1]! + 1, next[j]! + 1));
    }
    before = row;
    row = next;
  }
  return row.at(-1)!;
}
