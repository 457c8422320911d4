import { printable } from '../../../src/core/printable.ts';
import { parseTags } from '../../../src/core/setting-text.ts';

type Tag = readonly [key: string, value: string];

/** One line, also for a tag with line breaks. */
export function tagLine([key, value]: Tag): string {
  return printable(`${key}=${value}`);
}

/**
 * Reads `key=value` from each line. A value can contain `=` and commas.
 *
 * @param shown the tags before the edit; each stays exactly as it is while its line does
 * @throws UsageError BAD_OPTION
 */
export function parseTagLines(text: string, shown: readonly Tag[] = []): Record<string, string> {
  const tags = text.split('\n').flatMap((line) => {
    const kept = shown.filter((tag) => tagLine(tag) === line);
    return kept.length > 0 ? kept : Object.entries(parseTags([line.replaceAll(',', '\\,')]));
  });
  return Object.fromEntries(tags);
}

/** Returns the first line that is neither empty nor a tag. */
export function wrongTagLine(text: string): string | undefined {
  return text.split('\n').find((line) => line.trim() !== '' && line.trim().indexOf('=') < 1);
}
