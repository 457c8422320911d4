import { onTestFinished, vi } from 'vitest';
import type { ProcessList } from '../../src/features/locks/contract/process-list.ts';
import { LiveCluster } from '../../src/live/live-cluster.ts';

/**
 * Gives the nodes that this test starts in this process one exact list. So their locks need neither
 * ports that are known in advance, nor the wait of static seeds.
 *
 * @param others further listed addresses; the test may change them
 */
export function listAllNodes(others: readonly string[] = []): void {
  const nodes = new Set<LiveCluster>();
  const running = () => [...nodes].filter(({ cluster }) => cluster.phase === 'running');
  const list: ProcessList = {
    settleMs: 0,
    mayVote: true,
    addresses: () => [...running().map(({ cluster }) => cluster.self.address), ...others],
    listedForMs: () => Infinity,
    problem: undefined,
  };
  const spy = vi.spyOn(LiveCluster.prototype, 'processes', 'get');
  spy.mockImplementation(function (this: LiveCluster) {
    nodes.add(this);
    return list;
  });
  onTestFinished(() => spy.mockRestore());
}
