import { Xoshiro128 } from '../../core/index.ts';
import { randomSample } from '../../systems/random-sample.ts';

/** Draws the others that each node knows at the start. */
export function drawPeers(nodes: number, peers: number, seed: number): number[][] {
  const random = new Xoshiro128(seed, 'peers');
  const all = Array.from({ length: nodes }, (_, node) => node);
  return all.map((node) => randomSample(all.toSpliced(node, 1), peers, random));
}
