/** Number of changes that each node has made (Mattern 1989). */
export type VectorClock<K> = ReadonlyMap<K, number>;

export type ClockOrder = 'same' | 'before' | 'after' | 'concurrent';

/** `before`: `b` has all changes of `a`, and more. */
export function compareClocks<K>(a: VectorClock<K>, b: VectorClock<K>): ClockOrder {
  if (a === b) return 'same';
  const isBehind = hasLess(a, b);
  const isAhead = hasLess(b, a);
  if (isBehind) return isAhead ? 'concurrent' : 'before';
  return isAhead ? 'after' : 'same';
}

function hasLess<K>(a: VectorClock<K>, b: VectorClock<K>): boolean {
  for (const [node, count] of b) if ((a.get(node) ?? 0) < count) return true;
  return false;
}

export function mergeClocks<K>(a: VectorClock<K>, b: VectorClock<K>): VectorClock<K> {
  const merged = new Map(a);
  for (const [node, count] of b) merged.set(node, Math.max(count, merged.get(node) ?? 0));
  return merged;
}
