import { parseTags } from '../../../src/core/setting-text.ts';

/**
 * Reads `key=value` from each line. A value can contain `=` and commas.
 *
 * @throws UsageError BAD_OPTION
 */
export function parseTagLines(text: string): Record<string, string> {
  return parseTags(text.split('\n').map((line) => line.replaceAll(',', '\\,')));
}

/** Returns the first line that is neither empty nor a tag. */
export function wrongTagLine(text: string): string | undefined {
  return text.split('\n').find((line) => line.trim() !== '' && line.trim().indexOf('=') < 1);
}
