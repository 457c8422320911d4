import { expect, test } from 'vitest';
import { inspect } from './call-reports.ts';

test('the calls of 100 simulated agents are listed soon, and a dashboard is cheap', async () => {
  const { listMs, memberRates, unanswered, waiting } = await inspect(100, { loss: 0.01 });
  expect({ unanswered, waiting }).toEqual({ unanswered: 0, waiting: 10_000 });
  expect(listMs).toBeLessThan(2000);
  expect(Math.min(...memberRates.map(Math.abs))).toBeGreaterThan(0);
  expect(Math.max(...memberRates)).toBeLessThan(1000);
});
