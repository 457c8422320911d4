import type { Tags } from '../../src/membership/members/member-info.ts';

export interface TagChoice {
  readonly key: string;
  readonly value: string;
  /** Number of items with this tag. */
  readonly count: number;
}

/** The chosen tags, and the most frequent ones that narrow the items down. Sorted by name. */
export function tagChoices(items: readonly { readonly tags: Tags }[], chosen: Tags): TagChoice[] {
  const counts = new Map<string, Map<string, number>>();
  for (const { tags } of items) {
    for (const [key, value] of Object.entries(tags)) {
      const values = counts.get(key) ?? new Map<string, number>();
      counts.set(key, values.set(value, (values.get(value) ?? 0) + 1));
    }
  }
  const others = [...counts]
    .filter(([, values]) => !isIdentifier(values))
    .flatMap(([key, values]) => Array.from(values, ([value, count]) => ({ key, value, count })))
    .filter(({ count }) => count < items.length)
    .sort((a, b) => b.count - a.count);
  return [
    ...Object.entries(chosen).map(([key, value]) => ({ key, value, count: items.length })),
    ...others.slice(0, CHOICES_MAX),
  ].sort((a, b) => a.key.localeCompare(b.key) || a.value.localeCompare(b.value));
}

/** True if several items have the tag, but no two share a value. */
function isIdentifier(counts: ReadonlyMap<string, number>): boolean {
  return counts.size > 2 && [...counts.values()].every((count) => count === 1);
}

/** Two lines on a desktop. */
const CHOICES_MAX = 12;
