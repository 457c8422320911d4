import { printable } from '../../../src/core/printable.ts';
import { parseTags } from '../../../src/core/setting-text.ts';

export type Tag = readonly [key: string, value: string];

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

/**
 * Returns only what an edit has changed, so that saving it keeps the changes of other clients.
 *
 * @throws UsageError BAD_OPTION
 */
export function tagChanges(
  text: string,
  shown: readonly Tag[],
): { readonly set: Record<string, string>; readonly remove: string[] } {
  const [before, after] = [new Map(shown), parseTagLines(text, shown)];
  const changed = Object.entries(after).filter(([key, value]) => before.get(key) !== value);
  const remove = [...before.keys()].filter((key) => !Object.hasOwn(after, key));
  return { set: Object.fromEntries(changed), remove };
}

/** Returns the first line that is neither empty nor a tag. */
export function wrongTagLine(text: string): string | undefined {
  return text.split('\n').find((line) => line.trim() !== '' && line.trim().indexOf('=') < 1);
}
