/** Reads a value that a person has typed. */
import type { Json } from '../../features/kit/content.ts';
import { UsageError } from '../../core/index.ts';
import { changedNumberText } from './changed-number.ts';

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
  const changed = changedNumberText(text);
  if (changed === undefined) return value;
  const advice = 'quote it, or pass the whole value as a string';
  throw new UsageError('BAD_OPTION', `value: ${changed}: ${advice}`);
}

/** True if the text was probably meant as a JSON string, list or object. */
export function startsLikeJson(text: string): boolean {
  return /^\s*["[{]/.test(text);
}
