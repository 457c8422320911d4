import { expect, test } from 'vitest';
import { LargeCluster } from '../../test/membership/large-cluster.ts';
import { hearsayAdapter } from '../lab/designs/hearsay.ts';
import { addressOf } from '../sim/simulation.ts';
import type { HearsayMessage } from '../cluster/protocol/features.ts';

function pushPullsIn90s({ simulation, running }: LargeCluster): number {
  const sum = () => running.reduce((all, { protocol }) => all + protocol.counts.exchanges.asked, 0);
  const before = sum();
  simulation.run(90_000);
  return (sum() - before) / running.length;
}

test('push-pull is rarer in a large, calm cluster, but not after a failure', () => {
  expect(pushPullsIn90s(new LargeCluster(30))).toBe(3);
  expect(pushPullsIn90s(new LargeCluster(100, { config: { adaptivePace: false } }))).toBe(3);
  const cluster = new LargeCluster(100);
  expect(pushPullsIn90s(cluster)).toBe(1);
  cluster.fail(['n0']);
  expect(pushPullsIn90s(cluster)).toBeGreaterThanOrEqual(3);
});

test('the last copies of an update need no gossip rounds, and do not delay the next update', () => {
  const [adaptive, fixed] = [true, false].map((adaptivePace) => {
    const cluster = new LargeCluster(100, { config: { adaptivePace } });
    for (const [i, waitMs] of [500, 5000, 5000].entries()) {
      cluster.simulation.host('n0').call((node, env) => node.setTags(env, { i: `${i}` }));
      expect(cluster.timeOf('member-updated', 99)).toBeLessThan(1000);
      cluster.simulation.run(waitMs);
    }
    return cluster.running.reduce((sum, { protocol }) => sum + protocol.gossipRounds, 0);
  });
  expect(adaptive! / fixed!).toBeLessThan(0.9);
});

test('nodes with late timers probe less often, and recover their pace', () => {
  const { names, running, simulation } = new LargeCluster(40);
  const pingsIn30s = (): number => {
    const sum = () =>
      running.reduce((all, host) => all + host.protocol.counts.probes.direct.sent, 0);
    const before = sum();
    simulation.run(30_000);
    return (sum() - before) / running.length;
  };
  for (let atMs = 1; atMs < 30_000; atMs += 137) {
    for (const node of names) {
      simulation.schedule(atMs, { type: 'pause', node });
      simulation.schedule(atMs + 136, { type: 'resume', node });
    }
  }
  expect(pingsIn30s()).toBeLessThan(15);
  simulation.run(30_000);
  expect(pingsIn30s()).toBe(30);
});

// The seed `n0` drops all TCP packets. Its acks name other members.
test('a node with a slow seed asks only a few other members for their lists', () => {
  const cluster = new LargeCluster(40);
  const { simulation } = cluster;
  simulation.apply({ type: 'tcp-port', node: 'n0', is: 'drops' });
  for (const host of cluster.running) {
    for (const atMs of [500, 1000]) {
      simulation.at(atMs, () => host.call((node, env) => node.setTags(env, { t: `${atMs}` })));
    }
  }
  simulation.add('new', hearsayAdapter.config('new', [addressOf(0)], {}));
  let lists = 0;
  simulation.observeMessages({
    handleSend: (message) => void ((message as HearsayMessage).type === 'admit' && lists++),
    handleReceipt() {},
  });
  expect(cluster.timeOf('joined', 1)).toBeLessThan(10_000);
  simulation.run(10_000);
  expect(lists).toBeLessThanOrEqual(4);
});
