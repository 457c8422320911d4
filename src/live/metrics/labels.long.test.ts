import { expect, onTestFinished, test } from 'vitest';
import { joinCluster } from '../../entries/hearsay.ts';
import { createMetrics } from '../../entries/metrics.ts';

test('the sum of hearsay_ignored_total counts a late answer once', async () => {
  const cluster = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  onTestFinished(() => cluster.leave());
  const seeds = [cluster.members.get('a')!.address];
  const other = await joinCluster({ name: 'b', bind: '127.0.0.1:0', seeds });
  onTestFinished(() => other.leave());
  const stop = new AbortController();
  other.answer('slow', () => stop.abort());
  cluster.query('slow', null, { names: ['b'], signal: stop.signal });
  const sum = (counts: number[]): number => counts.reduce((a, b) => a + b, 0);
  const ignored = (): number => sum(Object.values(cluster.load.turnedAway));
  await expect.poll(ignored).toBeGreaterThan(0);
  const text = await createMetrics(cluster).text();
  expect(text).toMatch(/^hearsay_ignored_total\{.*"answers-to-finished-queries".* [1-9]/m);
  expect(sum(text.match(/(?<=^hearsay_ignored_total\{.* )\d+$/gm)!.map(Number))).toBe(ignored());
});
