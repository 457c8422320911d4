import type { Random } from '../core/index.ts';

/** Chooses up to `count` random items, with the first steps of a Fisher–Yates shuffle. */
export function randomSample<T>(items: Iterable<T>, count: number, random: Random): T[] {
  const chosen = [...items];
  if (count >= chosen.length) return chosen;
  for (let i = 0; i < count; i++) {
    const j = i + random.below(chosen.length - i);
    [chosen[i], chosen[j]] = [chosen[j]!, chosen[i]!];
  }
  chosen.length = count;
  return chosen;
}
