import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../core/index.ts';
import { randomSample } from '../../systems/random-sample.ts';
import { drawPeers } from './draw-peers.ts';

test('draws the same peers as sampling from a list of all other nodes', async () => {
  await fc.assert(
    fc.property(fc.nat(40), fc.nat(40), fc.nat(), (nodes, peers, seed) => {
      const random = new Xoshiro128(seed, 'peers');
      const all = Array.from({ length: nodes }, (_, node) => node);
      const sampled = all.map((node) => randomSample(all.toSpliced(node, 1), peers, random));
      expect(drawPeers(nodes, peers, seed)).toEqual(sampled);
    }),
  );
});
