import { expect, test } from 'vitest';
import { mean } from '../../basics/statistics.ts';
import { converge, estimateConverge, type ConvergeResult } from './converge.ts';

function roundsOf(runs: number, run: (seed: number) => ConvergeResult): number {
  return mean(Array.from({ length: runs }, (_, i) => run(i + 1).rounds ?? Infinity));
}

test('the model claims nothing where the protocol drops members faster than it finds them', () => {
  const slow = { mode: 'push', nodes: 60, fanout: 1, loss: 0.7, seed: 1 } as const;
  expect(converge({ design: 'heartbeat', ...slow }).converged).toBe(false);
  const undecided = { couldTimeOut: true, converged: false, rounds: null, observedMs: 10_000 };
  expect(estimateConverge(slow)).toMatchObject(undecided);
  const patient = { heartbeatIntervalMs: 1000, cleanupTimeoutMs: 60_000 };
  expect(converge({ design: 'heartbeat', ...slow, heartbeat: patient }).converged).toBe(true);
  expect(estimateConverge(slow, patient)).toMatchObject({ couldTimeOut: false, converged: true });
});

test('a high fanout does not help nodes that only know the seed', () => {
  const lossy = { mode: 'push-pull', nodes: 50, fanout: 3, loss: 0.84, seed: 2 } as const;
  expect(converge({ design: 'heartbeat', ...lossy, untilMs: 40_000 }).converged).toBe(false);
  expect(estimateConverge(lossy)).toMatchObject({ couldTimeOut: true, rounds: null });
});

test.for([
  { mode: 'push', nodes: 20, fanout: 1, loss: 0.55 },
  { mode: 'push', nodes: 100, fanout: 1, loss: 0.38 },
  { mode: 'pull', nodes: 50, fanout: 1, loss: 0.25, peers: 2 },
  { mode: 'push-pull', nodes: 50, fanout: 1, loss: 0.6, peers: 2 },
] as const)('at the edge of its range, the model agrees with the protocol: %j', (setting) => {
  const beyond = { ...setting, loss: setting.loss + 0.1 };
  expect(roundsOf(50, (seed) => estimateConverge({ ...beyond, seed }))).toBe(Infinity);
  const modelled = roundsOf(50, (seed) => estimateConverge({ ...setting, seed }));
  const simulated = roundsOf(10, (seed) => converge({ design: 'heartbeat', ...setting, seed }));
  expect(simulated / modelled).toBeGreaterThan(0.8);
  expect(simulated / modelled).toBeLessThan(1.25);
});

test.for([
  { mode: 'push-pull', intervalMs: 500 },
  { mode: 'push', intervalMs: 10, peers: 2 },
] as const)('the model gives a lower bound where latency matters: %j', (change) => {
  const setting = { nodes: 200, fanout: 1, loss: 0, ...change };
  const heartbeat = { gossipIntervalMs: change.intervalMs };
  expect(estimateConverge({ ...setting, seed: 1 }).isLowerBound).toBe(true);
  expect(
    roundsOf(3, (seed) => converge({ design: 'heartbeat', ...setting, heartbeat, seed })),
  ).toBeGreaterThan(1.25 * roundsOf(20, (seed) => estimateConverge({ ...setting, seed })));
});
