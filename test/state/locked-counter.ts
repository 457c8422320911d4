/** A counter in the map, for tests of writes under a lock. */
import type { Cluster } from '../../src/entries/testing.ts';

/** Too many for direct mail, so that a grant is faster than gossip. */
export const MANY = Array.from({ length: 34 }, (_, i) => (i === 0 ? 'a' : `n${i}`));

export function increment({ map }: Cluster): Promise<void> {
  return map.set('n', (map.get<number>('n') ?? 0) + 1);
}
