import { expect, test } from 'vitest';
import { deviation, mean } from '../../basics/statistics.ts';
import { convergeRounds, ROUNDS_MAX } from './converge-rounds.ts';
import { converge, estimateConverge, type ConvergeResult } from './converge.ts';

/** Mean and squared standard error of the rounds over these seeds. */
function roundsOf(runs: number, run: (seed: number) => ConvergeResult): [number, number] {
  const rounds = Array.from({ length: runs }, (_, i) => run(i + 1).rounds!);
  return [mean(rounds), deviation(rounds) ** 2 / runs];
}

test.each([
  ['push', 5, 1, 0.3],
  ['push', 20, 3, 0],
  ['push', 100, 3, 0.1],
  ['push-pull', 20, 1, 0.3],
  ['push-pull', 50, 3, 0],
] as const)(
  'the model needs as many rounds as the design: %s, %i nodes',
  (mode, nodes, fanout, loss) => {
    const setting = { mode, nodes, fanout, loss };
    const [modelled, error] = roundsOf(300, (seed) => estimateConverge({ ...setting, seed }));
    const [simulated, simulatedError] = roundsOf(nodes > 20 ? 12 : 40, (seed) =>
      converge({ design: 'heartbeat', ...setting, seed }),
    );
    // The design splits long lists into several packets, each of which can get lost.
    const tolerance = 3 * Math.sqrt(error + simulatedError) + 0.3;
    expect(Math.abs(modelled - simulated)).toBeLessThan(tolerance);
  },
);

test('the number of rounds grows with the logarithm of the number of nodes', () => {
  const at = (nodes: number): number =>
    roundsOf(20, (seed) => estimateConverge({ mode: 'push', nodes, fanout: 3, loss: 0, seed }))[0];
  const [ten, hundred, thousand] = [10, 100, 1000].map(at) as [number, number, number];
  expect(hundred - ten).toBeGreaterThan(1);
  expect(thousand - hundred).toBeCloseTo(hundred - ten, 0);
});

test('equal seeds give equal runs, and a network that loses all ends without a result', () => {
  const setting = { mode: 'push', nodes: 30, fanout: 2, loss: 0.2 } as const;
  const once = estimateConverge({ ...setting, seed: 1 });
  expect(estimateConverge({ ...setting, seed: 1 })).toEqual(once);
  expect(estimateConverge({ ...setting, seed: 2 }).traceHash).not.toBe(once.traceHash);
  expect(estimateConverge({ ...setting, loss: 1, seed: 1 })).toMatchObject({
    converged: false,
    rounds: null,
    timeMs: null,
  });
});

const PUSH = { mode: 'push', nodes: 5000, fanout: 3, loss: 0, seed: 1 } as const;

test.each([
  [{ peers: 2 }, 'a3b1bfc046c3a373'],
  [{ mode: 'pull', loss: 0.2 }, '3452546eeb062053'],
  [{ mode: 'push-pull', peers: 2, isInStep: true }, '1821ae220219f23e'],
] as const)('a seed reproduces its recorded run: %o', (change, traceHash) => {
  expect(convergeRounds({ ...PUSH, ...change })).toMatchObject({ converged: true, traceHash });
});

test('a run that cannot converge counts the traffic of all rounds', () => {
  expect(convergeRounds({ ...PUSH, peers: 2, loss: 1 }).messages).toBe(2 * PUSH.nodes * ROUNDS_MAX);
  // A disconnected graph. The totals come from simulating every round.
  expect(convergeRounds({ ...PUSH, nodes: 300, peers: 1 })).toMatchObject({
    converged: false,
    rounds: ROUNDS_MAX,
    messages: 215_466,
    entries: 47_839_313,
  });
});
