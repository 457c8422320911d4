import { expect, test } from 'vitest';
import type { Verdict } from '../membership/status-change.ts';
import { Resurrections } from './resurrections.ts';

test('only an ended instance that was listed as dead before can be resurrected', () => {
  const resurrections = new Resurrections();
  const report = (viewer: number, peer: number, verdict: Verdict, isRunning: boolean): void => {
    const change = { name: 'a', start: 1, counter: 0, peer, verdict };
    resurrections.handleStatus(viewer, change, isRunning);
  };
  report(0, 5, 'alive', false); // Late news.
  report(0, 6, 'dead', true);
  report(0, 6, 'alive', true); // A refuted false death.
  expect(resurrections.count).toBe(0);
  report(0, 7, 'dead', false);
  report(1, 7, 'left', false);
  report(0, 7, 'alive', false);
  report(1, 7, 'alive', false);
  expect(resurrections.count).toBe(1);
});
