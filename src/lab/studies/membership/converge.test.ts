import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { converge, type ConvergeOptions } from './converge.ts';

const textbook: ConvergeOptions = { design: 'heartbeat', nodes: 100, fanout: 3, loss: 0, seed: 1 };

test.each([
  ['push', 3, 7],
  ['push-pull', 2, 4],
] as const)('a hundred nodes by %s take %i to %i rounds', (mode, low, high) => {
  for (let seed = 1; seed <= 5; seed++) {
    const { converged, rounds, timeMs, messagesPerNode } = converge({ ...textbook, mode, seed });
    expect(converged).toBe(true);
    expect(rounds).toBeGreaterThanOrEqual(low);
    expect(rounds).toBeLessThanOrEqual(high);
    expect(timeMs).toBeLessThan(500 * (high + 1));
    expect(messagesPerNode).toBeGreaterThan(3 * (low - 1));
  }
});

test('equal seeds give equal runs, other seeds other runs', () => {
  const once = converge({ ...textbook, nodes: 20 });
  expect(converge({ ...textbook, nodes: 20 })).toEqual(once);
  expect(converge({ ...textbook, nodes: 20, seed: 2 }).traceHash).not.toBe(once.traceHash);
});

test('a single node has converged; with full packet loss no cluster has', () => {
  const alone = converge({ ...textbook, nodes: 1 });
  expect([alone.converged, alone.rounds, alone.timeMs]).toEqual([true, 0, 0]);
  const lost = converge({ ...textbook, nodes: 3, loss: 1 });
  expect([lost.converged, lost.rounds, lost.timeMs]).toEqual([false, null, null]);
});

test('only the heartbeat design accepts a mode', () => {
  expect(() => converge({ ...textbook, design: 'hearsay', mode: 'push' })).toThrow(
    withCode('BAD_OPTION', /^mode: /),
  );
});

test('losses slow down the gossip, not the first contact', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const { rounds } = converge({ ...textbook, nodes: 2, loss: 0.3, seed });
    expect(rounds).toBeLessThanOrEqual(10);
  }
});

test('a begun round counts', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const small = { ...textbook, nodes: 5, fanout: 5, seed };
    const { rounds, timeMs } = converge({ ...small, peers: 2, mode: 'push' });
    // The last packet travels for up to 20 ms.
    expect(rounds).toBeGreaterThanOrEqual(Math.max(1, (timeMs! - 20) / 500));
    expect(rounds).toBeLessThanOrEqual(Math.ceil(timeMs! / 500));
    expect(converge({ ...small, design: 'hearsay', nodes: 2 }).rounds).toBeGreaterThan(0);
  }
});

test.for(['hearsay', 'heartbeat', 'serf', 'fabric'] as const)('%s uses the fanout', (design) => {
  const traceOf = (fanout: number) => converge({ ...textbook, design, nodes: 8, fanout }).traceHash;
  expect(traceOf(2)).not.toBe(traceOf(5));
});
