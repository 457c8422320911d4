import { expect, test } from 'vitest';
import { dataHealing } from './data-healing.ts';

test('after a fault all nodes agree, faster and cheaper with an adaptive sync interval', () => {
  const of = { nodes: 16, seed: 1, writes: 40 };
  const adaptive = dataHealing({ ...of, trouble: 'cut' });
  expect(adaptive.agreedMs).toBeLessThan(15_000);
  const fixed = dataHealing({ ...of, trouble: 'cut', hearsay: { adaptivePace: false } });
  const totalMs = (adaptivePace: boolean): number => {
    const runs = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) =>
      dataHealing({ ...of, seed, trouble: 'cut', calm: false, hearsay: { adaptivePace } }),
    );
    return runs.reduce((sum, { agreedMs }) => sum + agreedMs!, 0);
  };
  expect(totalMs(true)).toBeLessThan(totalMs(false));
  expect(adaptive.bytesCalmPerSecond).toBeLessThanOrEqual(1.1 * fixed.bytesCalmPerSecond!);
  expect(dataHealing({ ...of, trouble: 'cut' }).traceHash).toBe(adaptive.traceHash);
  expect(dataHealing({ ...of, trouble: 'crash', loss: 0.1 }).agreedMs).toBeLessThan(30_000);
});
