import { expect, test } from 'vitest';
import { legendCounts, Look } from './frame-looks.ts';
import { parseLink } from './link.ts';
import { advanceToEnd } from './run-end.ts';
import { PlaygroundRun } from './run.ts';

function played(link: string) {
  const { clicks, settings } = parseLink(`#v1&loss=0&${link}`);
  const run = new PlaygroundRun(settings, clicks);
  while (advanceToEnd(run, Infinity));
  const values = new Uint16Array(run.frameLength);
  run.frameAt(run.elapsedMs, values);
  const legend = legendCounts({ question: settings.question, values });
  return { run, legend, end: run.statusAt(run.elapsedMs, true) };
}

test.for([
  ['nodes=8&do=crash:0-7@100', { type: 'stopped' }],
  ['nodes=8&do=pause:0-7@100', { type: 'stopped' }],
  ['nodes=8&do=crash:1-7@1', { type: 'converged', running: 1, afterMs: 1 }],
  ['nodes=8&do=crash:0@1', { type: 'ended', running: 7, missed: 7 }],
  ['nodes=8&question=members', { type: 'idle' }],
  ['nodes=8&question=members&do=crash:0-7@5000', { type: 'stopped' }],
  ['nodes=8&question=members&do=crash:7@5000,restart:7@9000', { type: 'idle' }],
  ['nodes=8&question=members&do=crash:7@5000,pause:1@20000', { type: 'converged', running: 6 }],
] as const)('%s ends as %j', ([link, status]) => {
  expect(played(link).end).toMatchObject(status);
});

test('a later fault does not change the status of earlier moments', () => {
  const { end, run } = played('nodes=20&do=crash:3@9000,restart:3@9500');
  expect(run.statusAt(1).type).toBe('spreading');
  expect(run.statusAt(8000)).toEqual(played('nodes=20').end);
  expect(end).toEqual({ type: 'ended', running: 20, missed: 1 });
});

test('detection counts from the latest crash of a running node', () => {
  const once = 'nodes=8&question=members&do=crash:7@5000';
  expect(played(`${once},crash:7@30000`).end).toEqual(played(once).end);
  const { end, run } = played(`${once},crash:6@30000`);
  expect([4999, 30_000].map((ms) => run.statusAt(ms).type)).toEqual(['idle', 'spreading']);
  expect(end).toEqual({ type: 'converged', running: 6, afterMs: run.allKnowSinceMs! - 30_000 });
});

test('a paused node counts neither in the curve nor in the legend as aware', () => {
  const { legend, run } = played('nodes=8&question=members&do=crash:7@5000,pause:1@20000');
  expect([run.knownAt(run.elapsedMs), legend[Look.Knows]]).toEqual([6, 6]);
});
