/** Reads a value that a person has typed. */
import type { Json } from '../../features/kit/content.ts';
import { UsageError } from '../../core/index.ts';

export type ValueType = 'text' | 'json';

/**
 * Returns JSON for an object, a list, and a text such as `5` or `true` that JSON writes in the same
 * way. Any other text stays text, for example `1.10`.
 *
 * @throws UsageError BAD_OPTION if JSON changes a number, or if the text is not the JSON of `as`
 */
export function parseValue(text: string, as?: ValueType): Json {
  if (as === 'text') return text;
  let value: Json;
  try {
    value = JSON.parse(text) as Json;
  } catch (error) {
    if (as === undefined) return text;
    throw new UsageError('BAD_OPTION', `value: invalid JSON: ${(error as Error).message}`);
  }
  const isScalar = typeof value !== 'object' || value === null;
  if (as === undefined && isScalar) {
    return typeof value !== 'string' && JSON.stringify(value) === text ? value : text;
  }
  for (const [token] of text.matchAll(STRING_OR_NUMBER)) {
    if (token.startsWith('"') || plainNumber(token) === plainNumber(String(Number(token))))
      continue;
    const advice = 'quote it, or pass the whole value as a string';
    throw new UsageError(
      'BAD_OPTION',
      `value: JSON would change ${token} to ${Number(token)}: ${advice}`,
    );
  }
  return value;
}

/** True if the text was probably meant as a JSON string, list or object. */
export function startsLikeJson(text: string): boolean {
  return /^\s*["[{]/.test(text);
}

const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?[0-9][0-9.eE+-]*/g;

/** Returns equal texts for equal numbers: `12e2` for 1200, 1200.0 and 1.2e3. */
function plainNumber(text: string): string {
  const [, sign = '', whole = '', part = '', power = '0'] =
    /^(-?)([0-9]+)\.?([0-9]*)(?:e([+-]?[0-9]+))?$/i.exec(text) ?? [];
  const digits = (whole + part).replace(/^0+/, '');
  const short = digits.replace(/0+$/, '');
  const exponent = Number(power) - part.length + digits.length - short.length;
  return short === '' ? '0' : `${sign}${short}e${exponent}`;
}
