import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FairShare } from './fair-share.ts';

const PACKET = 1360;

/** Packs one packet from queues of item sizes, in order. Returns the items taken from each. */
function pack(share: FairShare, queues: readonly number[][]): number[][] {
  const taken: number[][] = queues.map(() => []);
  share.divide(PACKET, queues.map(sum), (kind, room) => {
    const queue = queues[kind]!;
    while (queue.length > 0 && sum(taken[kind]!) + queue[0]! <= room)
      taken[kind]!.push(queue.shift()!);
    return sum(taken[kind]!);
  });
  return taken;
}

function sum(sizes: readonly number[]): number {
  return sizes.reduce((total, size) => total + size, 0);
}

test('while all fits, all goes, in order within each class', () => {
  const queues = [[100], [600, 500]];
  expect(pack(new FairShare(), queues)).toEqual([[100], [600, 500]]);
});

test('a flood of one class leaves the other its share of each packet', () => {
  const share = new FairShare();
  const user = Array.from({ length: 100 }, () => 100);
  const queues = [Array.from({ length: 10 }, () => 60), user];
  expect(pack(share, queues).map(({ length }) => length)).toEqual([10, 7]);
  // The flood may use the whole packet if nothing else waits.
  expect(pack(share, queues).map(({ length }) => length)).toEqual([0, 13]);
});

test('in a flood each class has half of the bytes, whatever its items', async () => {
  const items = fc.array(fc.integer({ min: 1, max: PACKET }), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(fc.tuple(items, items), (classes) => {
      const share = new FairShare();
      const sent = classes.map(() => 0);
      const next = classes.map(() => 0);
      const packets = 400;
      let total = 0;
      for (let packet = 0; packet < packets; packet++) {
        let left = PACKET;
        share.divide(
          PACKET,
          classes.map(() => 1e9),
          (kind, room) => {
            const sizes = classes[kind]!;
            const nextBytes = (): number => sizes[next[kind]! % sizes.length]!;
            let used = 0;
            for (; used + nextBytes() <= room; next[kind]!++) used += nextBytes();
            sent[kind]! += used;
            left -= used;
            return used;
          },
        );
        expect(left).toBeGreaterThanOrEqual(0);
        expect(left).toBeLessThan(PACKET); // At least one class sends.
        total += PACKET - left;
      }
      for (const bytes of sent) expect(bytes / total).toBeGreaterThan(0.45);
    }),
    { numRuns: 40 },
  );
});

test('an item as large as a packet is sent soon beside many small ones', () => {
  const share = new FairShare();
  const [large, small]: [number[], number[]] = [[PACKET], []];
  let packets = 0;
  for (; large.length > 0; packets++) {
    while (small.length < 1000) small.push(50);
    pack(share, [large, small]);
  }
  expect(packets).toBeLessThanOrEqual(3);
});
