import { expect, test } from 'vitest';
import { Alarm } from './alarm.ts';

test('only an earlier time sets another timer, and an overtaken one starts no series', () => {
  const times: number[] = [];
  const at = (now: number) => ({ now, after: (ms: number) => void times.push(now + ms) });
  const alarm = new Alarm(1);
  for (const delayMs of [100, 100, 200, 50]) alarm.set(at(0), delayMs);
  for (const now of [50, 100, 150]) {
    alarm.handleTimer(now);
    alarm.set(at(now), 100);
  }
  expect(times).toEqual([100, 50, 150, 250]);
});
