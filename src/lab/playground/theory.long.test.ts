import { expect, test } from 'vitest';
import { mean } from '../basics/statistics.ts';
import { PlaygroundRun } from './run.ts';
import { completeSettings, roomOf, type PlaygroundSettings } from './settings.ts';
import { theoryCurve } from './theory.ts';

const NODES = 500;
const RUNS = 20;

test.each<Partial<PlaygroundSettings>>([
  { preset: 'hearsay' },
  { preset: 'hearsay', loss: 0.4 },
  { preset: 'hearsay', latencyMs: 300 },
  { preset: 'hearsay', latencyMs: 5000, intervalMs: 50 },
  { preset: 'hearsay', fanout: 1 },
  { preset: 'cassandra' },
  { preset: 'cassandra', loss: 0.3 },
  { preset: 'redis-cluster' },
  { preset: 'textbook' },
  { preset: 'textbook', spread: 'rumor' },
  { preset: 'textbook', mode: 'pull', fanout: 3 },
])('half of the nodes know at the expected time: %j', (given) => {
  const settings = completeSettings({ nodes: NODES, ...given });
  const { known, stepMs } = theoryCurve(settings)!;
  const expectedMs = known.findIndex((count) => count >= NODES / 2) * stepMs;
  const times = Array.from({ length: RUNS }, (_, seed) => {
    const run = new PlaygroundRun({ ...settings, seed });
    while (run.knownAt(run.elapsedMs) < NODES / 2) run.advanceTo(run.elapsedMs + 10);
    return run.elapsedMs;
  });
  // The first messages decide by chance whether a single run is early or late.
  expect(Math.abs(mean(times) - expectedMs)).toBeLessThan(
    (0.6 * settings.intervalMs) / roomOf(settings) + 0.1 * settings.latencyMs + 10,
  );
});

test('the curve ends with all nodes, in small clusters too', () => {
  const { known } = theoryCurve(completeSettings({ preset: 'cassandra', nodes: 5 }))!;
  expect(known.at(-1)).toBeGreaterThan(4.9);
});

test('there is no curve for failures', () => {
  expect(theoryCurve(completeSettings({ question: 'members' }))).toBeUndefined();
});
