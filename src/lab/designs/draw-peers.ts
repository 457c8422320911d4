import { Xoshiro128, type Random } from '../../core/index.ts';

/** Draws the others that each node knows at the start. */
export function drawPeers(nodes: number, peers: number, seed: number): number[][] {
  const random = new Xoshiro128(seed, 'peers');
  return Array.from({ length: nodes }, (_, node) =>
    sampleBelow(nodes - 1, peers, random).map((other) => (other < node ? other : other + 1)),
  );
}

/** Like `randomSample` of 0 … limit − 1, but stores only the items that the shuffle has moved. */
export function sampleBelow(limit: number, count: number, random: Random): number[] {
  if (count >= limit) return Array.from({ length: limit }, (_, i) => i);
  if (count === 1) return [random.below(limit)];
  const moved = new Map<number, number>();
  return Array.from({ length: count }, (_, i) => {
    const j = i + random.below(limit - i);
    const chosen = moved.get(j) ?? j;
    moved.set(j, moved.get(i) ?? i);
    return chosen;
  });
}
