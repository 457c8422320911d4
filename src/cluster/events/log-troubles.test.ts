import { expect, test } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { EventRouter, type NodeEvent } from '../../membership/api/node-handle.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import { logTroubles } from './log-troubles.ts';

test('blocks and gaps are logged at most every ten seconds, and gaps of a replay never', () => {
  const events = new EventRouter<HearsayEvent | NodeEvent>();
  const lines: string[] = [];
  let now = 0;
  logTroubles(events, { ...SILENT, warn: (text) => lines.push(text) }, () => now);
  const origin = { name: 'a', nodeId: 'a'.repeat(16) };
  for (; now <= 10_000; now += 2000) {
    events.dispatch({ type: 'events-missed', origin, from: 1, to: 2, replayed: true });
    events.dispatch({ type: 'events-missed', origin, from: 5, to: 9, replayed: false });
    events.dispatch({ type: 'loop-blocked', forMs: 1500 });
  }
  const expected = [/5 to 9.*once/, /1\.5 s.*once/, /5 to 9.*5 times/, /1\.5 s.*5 times/];
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
