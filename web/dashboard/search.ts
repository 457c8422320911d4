/** What every search box of the dashboard finds. */
import { printable } from '../../src/core/printable.ts';
import type { Tags } from '../../src/membership/members/member-info.ts';

/**
 * True if an item has every word of the search, in any case. A word can be any part of its text or
 * tags, but `key=value` must be a whole tag, so that `version=1.2` doesn't find 1.20. `key=` finds
 * any value.
 */
export function matchesSearch(search: string, text: string, tags: Tags = {}): boolean {
  if (search === '') return true;
  const ownText = comparable(text);
  const ownTags = Object.entries(tags).map(([key, value]) => comparable(`${key}=${value}`));
  // A tag can contain spaces, so whole tags are taken out before the search is split into words.
  const rest = ownTags
    .toSorted((a, b) => b.length - a.length)
    .reduce((words, tag) => words.replaceAll(` ${tag} `, ' '), ` ${comparable(search)} `);
  return rest
    .split(' ')
    .every((word) => ownText.includes(word) || ownTags.some((tag) => matchesTag(word, tag)));
}

function matchesTag(word: string, tag: string): boolean {
  if (!word.includes('=')) return tag.includes(word);
  return word === tag || word === tag.slice(0, tag.indexOf('=') + 1);
}

/** The text as the page shows it, in lower case. */
function comparable(text: string): string {
  return printable(text).replaceAll(/\s+/g, ' ').trim().toLowerCase();
}
