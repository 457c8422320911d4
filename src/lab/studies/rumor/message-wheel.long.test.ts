import { expect, test } from 'vitest';
import { MessageWheel } from './message-wheel.ts';

test('messages arrive at their tick, in the order in which they were sent', () => {
  const wheel = new MessageWheel(4);
  const arrived: number[][] = [];
  const sent: number[][] = [];
  for (let tick = 0; tick < 20; tick++) {
    for (let i = 0; i < 1000; i++) {
      const delay = (i * 7 + tick) % 4;
      wheel.push(delay, tick + delay, i);
      sent.push([tick + delay, tick, i]);
    }
    wheel.advance((at, i) => arrived.push([at, tick, i]));
  }
  const due = sent.filter(([at]) => at! < 20).toSorted((a, b) => a[0]! - b[0]! || a[1]! - b[1]!);
  expect(arrived).toEqual(due.map(([at, , i]) => [at, at, i]));
});

test('a message without delay joins those of the current tick', () => {
  const wheel = new MessageWheel(1);
  let count = 0;
  wheel.push(0, 1, 0);
  wheel.advance((generation) => {
    count++;
    if (generation < 2000) wheel.push(0, generation + 1, 0);
  });
  expect(count).toBe(2000);
  wheel.push(0, 1, 0);
  wheel.clear();
  wheel.advance(() => expect.fail('it was dropped'));
});
