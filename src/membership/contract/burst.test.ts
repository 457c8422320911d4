import { expect, test } from 'vitest';
import { Burst } from './burst.ts';
import type { SharedConfig } from './process-shared-data.ts';

const config = { gossipIntervalMs: 200, adaptivePace: true } as SharedConfig;

function burstOf({ live = 100, lagFactor = 1 } = {}): Burst {
  return new Burst({ config, roster: { live }, condition: { lagFactor } }, 1);
}

test('a burst begins when the bucket overflows, and its syncs outlast the held gossip', () => {
  const burst = burstOf();
  burst.add(0, 1);
  expect([burst.holdsGossip(0), burst.pauseMs(0)]).toEqual([false, undefined]);
  burst.add(0, 1000);
  const at = (ms: number) => [burst.holdsGossip(ms), burst.pauseMs(ms)];
  expect([399, 400, 800].map(at)).toEqual([
    [true, 50],
    [false, 50],
    [false, undefined],
  ]);
});

test.for([
  { share: 0.24, pauseMs: undefined },
  { share: 0.5, pauseMs: 200 },
  { share: 0.5, pauseMs: undefined, live: 32 },
  { share: 0.5, pauseMs: 800, lagFactor: 10 },
  { share: 0.1, pauseMs: 800, lagFactor: 10 },
])('steady news of $share buckets in 100 ms gives pauses of $pauseMs ms', (row) => {
  const burst = burstOf(row);
  for (let ms = 0; ms <= 5000; ms += 100) burst.add(ms, row.share);
  expect(burst.pauseMs(5000)).toBe(row.pauseMs);
});

test('a burst goes on when an overload slows the node down', () => {
  const condition = { lagFactor: 1 };
  const burst = new Burst({ config, roster: { live: 100 }, condition }, 1);
  burst.add(0, 1.5);
  condition.lagFactor = 20;
  burst.add(1, 0.1);
  expect(burst.holdsGossip(1)).toBe(true);
});
