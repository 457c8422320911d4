import { expect, test } from 'vitest';
import { LeaderLag } from './leader-lag.ts';

/** One reply each half second, the last at time 0. */
function after(roundTripsMs: readonly number[]): LeaderLag {
  const lag = new LeaderLag();
  for (const [i, ms] of roundTripsMs.entries())
    lag.note((i + 1 - roundTripsMs.length) * 500, lag.latenessOf('leader', ms));
  return lag;
}

test.each([
  ['a distant leader', [300, 340, 330, 310]],
  ['one retransmission', [1, 700, 1]],
])('%s changes nothing', (_, roundTripsMs) => {
  const lag = after(roundTripsMs);
  expect([lag.restMs(0), lag.stretch(0, 100)]).toEqual([0, 100]);
});

test.each([
  [[1, 251, 351], 200],
  [[1, 2051], 1000],
  [[60_000, 60_000], 3000],
  [[1, 251, 351, 1], 0],
])('round trips of %j are a lag of %i ms, and cause a rest for 10 s', (roundTripsMs, ms) => {
  const lag = after(roundTripsMs);
  expect([lag.ms(0), lag.restMs(0) > ms, lag.restMs(10_000)]).toEqual([ms, true, 0]);
});
