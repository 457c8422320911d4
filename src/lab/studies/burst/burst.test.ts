import { afterEach, expect, test, vi } from 'vitest';
import type { Peer } from '../../../core/index.ts';
import { statusChangeOf, type DesignEvent } from '../../designs/status-change.ts';
import { DesignCluster } from './burst-cluster.ts';
import { hearsayBursts, serfBursts } from './burst-designs.ts';
import { BURST_DEFAULTS } from './burst-setting.ts';
import { ObservedCrash } from './observed-crash.ts';
import { observedBurst } from '../../../../test/lab/observed-burst.ts';

afterEach(() => void vi.restoreAllMocks());

test('lists agree while only some members know of the crash', () => {
  const options = { ...BURST_DEFAULTS, change: 'tags', seed: 1 } as const;
  const size = { running: 10, size: 10 };
  for (const cluster of [
    new DesignCluster(hearsayBursts, options, size),
    new DesignCluster(serfBursts, options, size),
  ]) {
    cluster.changeTags(9);
    cluster.simulation.run(5000);
    const crash = new ObservedCrash(cluster, 9);
    while (cluster.members.every((node) => cluster.listsAsLive(node, 9)))
      cluster.simulation.run(0.2);
    expect([cluster.agrees(), crash.knownSinceMs()]).toEqual([true, null]);
  }
});

test('failures of running and cleanly departed members are false, and a crash is not', () => {
  const failed: Peer[] = [];
  let blamed: Peer[] = [];
  const options = { change: 'restart', nodes: 10, count: 2, rate: 0.05, seed: 1 } as const;
  const { falseFailures, falseFailuresPerNodeHour, observedMs } = observedBurst(
    { ...options, crashAfter: 30_000 },
    (simulation) => {
      blamed = [5, 8].map((node) => simulation.host(node).self);
      simulation.apply({ type: 'pause', node: 'node-5' });
      simulation.apply({ type: 'partition', groups: [['node-8']] }); // Nobody hears that it leaves.
      simulation.after(25_000, () => {
        simulation.apply({ type: 'resume', node: 'node-5' });
        simulation.apply({ type: 'heal' });
      });
      simulation.on((_, event: DesignEvent) => {
        const change = statusChangeOf(event);
        if (change?.verdict === 'dead') failed.push(change.peer);
      });
    },
  );
  const real = failed.filter((peer) => peer === failed.at(-1));
  expect(failed).toEqual(expect.arrayContaining(blamed));
  expect([real.length, falseFailures]).toEqual([9, failed.length - 9]);
  expect((falseFailuresPerNodeHour * 10 * observedMs) / 3_600_000).toBeCloseTo(failed.length - 9);
});
