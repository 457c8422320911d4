import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { untilBeat } from './beat.ts';

test('a timer is on the beat after three steps, none much too short or long', async () => {
  await fc.assert(
    fc.property(fc.nat(100_000), fc.nat(100_000), (beatMs, now) => {
      for (let step = 0; step < 3; step++) {
        const delayMs = untilBeat(beatMs, now, 500);
        expect(delayMs).toBeGreaterThanOrEqual(250);
        expect(delayMs).toBeLessThan(506);
        now += delayMs;
      }
      expect(Math.abs(Math.round(now - beatMs) % 500)).toBe(0);
    }),
  );
});
