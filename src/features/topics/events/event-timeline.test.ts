import { expect, test } from 'vitest';
import { EventTimeline } from './event-timeline.ts';

test('an earlier time for an event replaces the later ones', () => {
  const timeline = new EventTimeline();
  for (const seq of [1, 2, 3]) timeline.add(seq, seq * 100);
  timeline.add(2, 50);
  expect([49, 50, 299, 300].map((timeMs) => timeline.lastAt(timeMs))).toEqual([0, 2, 2, 3]);
  expect([1, 3, 4].map((seq) => timeline.timeOf(seq))).toEqual([50, 300, Infinity]);
});

test('where marks were dropped, the true event lies between the sure and the unsure one', () => {
  const timeline = new EventTimeline();
  for (let seq = 1; seq <= 50_000; seq++) timeline.add(seq, seq * 100);
  for (let seq = 7; seq < 50_000; seq += 997) {
    const [sure, unsure] = [timeline.lastAt(seq * 100), timeline.unsureAt(seq * 100)];
    expect(sure).toBeLessThanOrEqual(seq);
    expect(Math.max(sure, unsure)).toBeGreaterThanOrEqual(seq);
    expect(seq - sure).toBeLessThanOrEqual((50_000 - seq) / 32);
  }
  expect(timeline.unsureAt(100_000)).toBeGreaterThan(1000);
});
