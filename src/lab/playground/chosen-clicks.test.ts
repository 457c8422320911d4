import { expect, test } from 'vitest';
import { clicksFor, skippedClicks } from './chosen-clicks.ts';
import { firstHalf, type Click } from './clicks.ts';
import { completeSettings } from './settings.ts';

test('actions stay if they fit a smaller cluster', () => {
  const cut: Click = { atMs: 1, type: 'partition', nodes: firstHalf(100) };
  const crash: Click = { atMs: 2, type: 'crash', nodes: [3, 70] };
  const pause: Click = { atMs: 3, type: 'pause', nodes: [80] };
  const heal: Click = { atMs: 4, type: 'heal' };
  const chosen = { clicks: [cut, crash, pause, heal], nodes: 300 };
  const clicksOf = (nodes: number) => clicksFor(completeSettings({ nodes }), chosen);
  expect(clicksOf(200)).toEqual(chosen.clicks);
  expect(clicksOf(60)).toEqual([cut, { ...crash, nodes: [3] }, heal]);
  expect(clicksOf(20)).toEqual([{ ...cut, nodes: firstHalf(20) }, { ...crash, nodes: [3] }, heal]);
  expect(skippedClicks(chosen, 200)).toEqual([]);
  expect(skippedClicks(chosen, 60)).toEqual([{ ...crash, nodes: [70] }, pause]);
});

test.for([4, 12, 41])('a split of 20 nodes in halves stays one among %i', (nodes) => {
  const cut: Click = { atMs: 1, type: 'partition', nodes: firstHalf(20) };
  const chosen = { clicks: [cut], nodes: 20 };
  expect(clicksFor(completeSettings({ nodes }), chosen)).toEqual([
    { ...cut, nodes: firstHalf(nodes) },
  ]);
  expect(skippedClicks(chosen, nodes)).toEqual([]);
});

test('a question about failures comes with a crash when both systems are ready', () => {
  const settings = completeSettings({ question: 'members', nodes: 20 });
  expect(clicksFor(settings, undefined)).toEqual([{ atMs: 5000, type: 'crash', nodes: [19] }]);
  expect(clicksFor(settings, undefined, 'cassandra')[0]!.atMs).toBe(30_000);
  expect(clicksFor(settings, { clicks: [], nodes: 20 })).toEqual([]);
});
