import { parseValue, startsLikeJson } from '../../src/agent/client/parse-value.ts';
import { UsageError } from '../../src/core/index.ts';
import type { Json } from '../../src/features/kit/content.ts';

/**
 * Reads a value in the form that the page shows it, which is JSON. Text needs no quotes unless it
 * starts like JSON, so that a typo in an object isn't stored as a string.
 *
 * @throws UsageError VALUE_UNUSABLE if the JSON is invalid, or would change a number
 */
export function parseTypedValue(text: string): Json {
  if (!startsLikeJson(text)) return parseValue(text);
  try {
    return parseValue(withJsonEscapes(text), 'json');
  } catch (cause) {
    const advice = 'Fix the JSON, or put text in double quotes.';
    throw new UsageError('VALUE_UNUSABLE', `${(cause as Error).message}. ${advice}`, { cause });
  }
}

/** The page shows invisible characters as `\u{202e}`, which isn't an escape of JSON. */
function withJsonEscapes(text: string): string {
  return text.replaceAll(/\\(?:u\{([\da-f]{1,5})\}|.)/g, (escape, code?: string) =>
    code === undefined
      ? escape
      : JSON.stringify(String.fromCodePoint(Number(`0x${code}`))).slice(1, -1),
  );
}
