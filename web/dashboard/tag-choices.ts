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
  const byKey = Array.from(counts, ([key, values]) =>
    Array.from(values, ([value, count]) => ({ key, value, count })).filter(
      ({ count }) => count < items.length,
    ),
  );
  const others = byKey
    .filter((choices) => !isUnique(choices))
    .flat()
    .sort((a, b) => b.count - a.count)
    .slice(0, CHOICES_MAX);
  // The roles of a small cluster can be unique too. A few out of a hundred IDs would help nobody.
  for (const choices of byKey.filter(isUnique).sort((a, b) => a.length - b.length))
    if (others.length + choices.length <= CHOICES_MAX) others.push(...choices);
  return [
    ...Object.entries(chosen).map(([key, value]) => ({ key, value, count: items.length })),
    ...others,
  ].sort((a, b) => a.key.localeCompare(b.key) || a.value.localeCompare(b.value));
}

/** True if no two items share a value of the tag. */
function isUnique(choices: readonly TagChoice[]): boolean {
  return choices.every(({ count }) => count === 1);
}

/** Two lines on a desktop. */
const CHOICES_MAX = 12;
