import { expect, test } from 'vitest';
import { CongestionWindow } from './congestion-window.ts';

/** Sends many segments and returns the number in flight after each round trip. */
function rounds(pipe: CongestionWindow, count: number, lossIn?: number): number[] {
  let sent = 0;
  let delivered = 0;
  for (let i = 0; i < 10_000; i++) pipe.send(() => void sent++);
  return Array.from({ length: count }, (_, round) => {
    const underWay = sent - delivered;
    if (round === lossIn) pipe.handleLoss();
    for (let i = 0; i < underWay; i++) pipe.handleDelivery();
    delivered += underWay;
    return underWay;
  });
}

test('a window starts with 10, doubles each round trip and ends at 64 kB', () => {
  expect(rounds(new CongestionWindow(), 5)).toEqual([10, 20, 40, 46, 46]);
});

test('a loss halves the window, which then grows by one each round trip', () => {
  const [, , , full, after, later] = rounds(new CongestionWindow(), 6, 3);
  expect(full).toBe(46);
  expect(after).toBe(24);
  expect(later).toBe(25);
});

test('the window never goes below two', () => {
  const pipe = new CongestionWindow();
  for (let i = 0; i < 20; i++) pipe.handleLoss();
  let sent = 0;
  for (let i = 0; i < 5; i++) pipe.send(() => void sent++);
  expect(sent).toBe(2);
});
