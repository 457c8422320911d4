import { expect, test } from 'vitest';
import { trafficOf } from '../studies/membership/converge.ts';
import { DESIGN_NAMES, openTrial, type DesignName } from './trial.ts';

const ROUND_MS: Readonly<Record<DesignName, number>> = {
  heartbeat: 500,
  hearsay: 200,
  serf: 200,
  cassandra: 1000,
  'redis-cluster': 1000,
  akka: 1000,
  fabric: 5000,
  dynamo: 1000,
};

test.for(DESIGN_NAMES)('%s: the rounds add up to the elapsed time', (design) => {
  // Cassandra waits for a whole interval before its first round.
  const skipped = design === 'cassandra' ? 1 : 0;
  for (const loss of [0, 0.3]) {
    const trial = openTrial({ design, nodes: 20, loss, seed: 1, start: 'seeded' });
    for (const rounds of [1, 3, 20]) {
      trial.runUntil((rounds - 0.1) * ROUND_MS[design]);
      const begun = Array.from({ length: trial.size }, (_, node) => trial.rounds(node));
      expect(Math.max(...begun)).toBe(rounds - skipped);
    }
  }
});

test.for(['hearsay', 'serf'] as const)('%s: rounds follow the interval and the start', (design) => {
  const trial = openTrial({
    design,
    nodes: 2,
    seed: 1,
    start: 'seeded',
    startsAtMs: (node) => node * 4000,
    tuning: { [design]: { gossipIntervalMs: 400 } },
  });
  trial.runUntil(8000);
  expect([trial.rounds(0), trial.rounds(1)]).toEqual([20, 10]);
});

test('Serf nodes that start converged have no join left to announce', () => {
  const trial = openTrial({ design: 'serf', nodes: 20, seed: 1, start: 'converged' });
  trial.runUntil(90_000);
  // A ping and an ack per second, and a few push-pulls.
  expect(trafficOf(trial, trial.size).messagesPerNode).toBeLessThan(2 * 90 + 6);
});
