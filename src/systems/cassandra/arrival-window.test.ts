import { expect, test } from 'vitest';
import { ArrivalWindow } from './arrival-window.ts';

function windowWith(...intervalsMs: readonly number[]): { window: ArrivalWindow; now: number } {
  const window = new ArrivalWindow(0, 2000);
  let now = 0;
  for (const intervalMs of intervalsMs) window.add((now += intervalMs));
  return { window, now };
}

test('with a heartbeat each second, 18.4 s of silence give a φ of 8', () => {
  const { window, now } = windowWith(...Array.from({ length: 5000 }, () => 1000));
  expect(window.phi(now + 18_400)).toBeLessThan(8);
  expect(window.phi(now + 18_500)).toBeGreaterThan(8);
});

test('intervals above the limit do not count', () => {
  const { window, now } = windowWith(1000, 1000, 60_000);
  expect(window.phi(now + 1000)).toBeCloseTo((1000 / (4000 / 3)) * Math.LOG10E);
});
