import { expect, test } from 'vitest';
import { measureScenario } from '../scenario/measure-scenario.ts';
import { legendCounts, Look } from './frame-looks.ts';
import { parseLink } from './link.ts';
import { advanceToEnd } from './run-end.ts';
import { PlaygroundRun } from './run.ts';
import { scenarioOf } from './scenario.ts';

function measuredMs({ clicks, elapsedMs, settings }: PlaygroundRun) {
  return measureScenario(scenarioOf(settings, clicks, elapsedMs)).measures['crashKnown100Ms'];
}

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
  ['nodes=8&question=members&do=crash:7@5000,restart:7@9000', { type: 'converged', running: 8 }],
  [
    'nodes=8&question=members&do=crash:7@5000,power-off:3@9000,restart:3@9100',
    { type: 'unfinished', crashes: 2, unfinished: 1 },
  ],
  [
    'nodes=8&question=members&do=pause:1@4000,crash:7@5000',
    { type: 'unfinished', crashes: 1, unfinished: 1 },
  ],
  ['nodes=2&question=members&do=power-off:1@5000,restart:0@5001', { type: 'idle' }],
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

test('detection counts from each crash of a running node', () => {
  const once = 'nodes=8&question=members&do=crash:7@5000';
  expect(played(`${once},crash:7@30000`).end).toEqual(played(once).end);
  const { end, run } = played(`${once},crash:6@30000`);
  expect([4999, 30_000].map((ms) => run.statusAt(ms).type)).toEqual(['idle', 'spreading']);
  expect(end).toEqual({ type: 'converged', running: 6, afterMs: measuredMs(run) });
});

test.for([
  'crash:7@5000,restart:3@9001',
  'crash:7@5000,crash:3@9000,restart:3@12000',
  'power-off:7@5000,restart:3@6000',
])('after %s, the status, legend and curve agree with sim run', (faults) => {
  const { end, legend, run } = played(`nodes=8&question=members&do=${faults}`);
  expect(end).toEqual({ type: 'converged', running: 7, afterMs: measuredMs(run) });
  expect([legend[Look.Knows], run.knownAt(run.elapsedMs)]).toEqual([7, 7]);
  const [allKnowMs] = run.knownChanges.find(([, known]) => known === 7)!;
  expect(run.statusAt(allKnowMs)).toMatchObject({
    afterMs: expect.closeTo(allKnowMs - 5000, 0) as number,
  });
});

test('a paused node counts neither in the curve nor in the legend as aware', () => {
  const { legend, run } = played('nodes=8&question=members&do=crash:7@5000,pause:1@20000');
  expect([run.knownAt(run.elapsedMs), legend[Look.Knows]]).toEqual([6, 6]);
});
