import { expect, test } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { EventRouter, type NodeEvent } from '../../membership/api/node-handle.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import { logTroubles } from './log-troubles.ts';

test.for(['interval', 'stop'])('later blocks and gaps are logged as sums at the next %s', (end) => {
  const events = new EventRouter<HearsayEvent | NodeEvent>();
  const lines: string[] = [];
  const timers = new Set<() => void>();
  const after = (_delayMs: number, run: () => void) => {
    timers.add(run);
    return () => timers.delete(run);
  };
  logTroubles(events, { ...SILENT, warn: (text) => lines.push(text) }, { after });
  const origin = { name: 'a', nodeId: 'a'.repeat(16) };
  for (let i = 0; i < 4; i++) {
    events.dispatch({ type: 'events-missed', origin, from: 1, to: 2, replayed: true });
    events.dispatch({ type: 'events-missed', origin, from: 5, to: 9, replayed: false });
    events.dispatch({ type: 'loop-blocked', forMs: 1500 });
  }
  expect(lines).toHaveLength(2);
  if (end === 'stop') events.dispatch({ type: 'instance-ended' });
  else for (const run of timers) run();
  const expected = [
    /5 to 9 of member a:/,
    /1\.5 s:/,
    /3 gaps with 15 events/,
    /4\.5 s in 3 pauses/,
  ];
  expect(lines).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  expect(timers.size).toBe(0);
});
