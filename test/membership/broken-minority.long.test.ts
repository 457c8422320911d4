import { expect, test } from 'vitest';
import { DEFECTS } from '../../src/lab/verify/search/half-broken.ts';
import { breakGroup } from './broken-group.ts';
import { LargeCluster } from './large-cluster.ts';

const HALF_OF_THE_TIME = { brokenMs: 20_000, workingMs: 20_000 };

test.each(DEFECTS)('a %s group is marked, and harms no healthy member', (defect) => {
  const result = breakGroup({ nodes: 15, broken: 4, defect, rhythm: HALF_OF_THE_TIME });
  expect(result).toEqual({ harmed: [], unmarked: [] });
});

test('a deaf group is marked after its second outage', () => {
  const options = { nodes: 30, broken: 3, rhythm: HALF_OF_THE_TIME, untilMs: 80_000 };
  expect(breakGroup({ ...options, defect: 'deaf' })).toEqual({ harmed: [], unmarked: [] });
});

test('the smaller side of a single partition stays sound', () => {
  const rhythm = { brokenMs: 30_000, workingMs: 30_000 };
  const result = breakGroup({ nodes: 20, broken: 3, defect: 'cut-off', rhythm, untilMs: 50_000 });
  expect(result).toEqual({ harmed: [], unmarked: ['n0', 'n1', 'n2'] });
});

test.each([3, 5, 11])('the largest minority of %i harms no member at 5 % loss', (nodes) => {
  const rhythm = { brokenMs: 7000, workingMs: 3000 };
  for (const defect of ['deaf', 'starved'] as const) {
    const { harmed } = breakGroup({ nodes, broken: (nodes - 1) / 2, defect, rhythm, loss: 0.05 });
    expect(harmed).toEqual([]);
  }
});

test.each([3, 4, 10])(
  'a starved member of %i declares no death when it gets CPU again',
  (nodes) => {
    // The deadlines of its suspicions fall on all moments of a second.
    for (let fedAtMs = 20_000; fedAtMs < 21_000; fedAtMs += 20) {
      const { simulation } = new LargeCluster(nodes);
      simulation.apply({ type: 'starve', node: 'n0' });
      simulation.runUntil(fedAtMs);
      const failed: string[] = [];
      simulation.on(
        (_host, event) => void (event.type === 'member-failed' && failed.push(event.member.name)),
      );
      simulation.apply({ type: 'feed', node: 'n0' });
      simulation.run(3000);
      expect(failed).toEqual([]);
    }
  },
);

test('an unsound member stays unsound through a long outage, and recovers after it', () => {
  const cluster = new LargeCluster(12);
  const { names, simulation } = cluster;
  cluster.halfBreak(['n0'], 'mute', 20_000);
  simulation.schedule(40_000, { type: 'one-way-cut', from: ['n0'], to: names });
  simulation.runUntil(240_000);
  expect(simulation.host('n0').protocol.self.quality).toBe('unsound');
  simulation.apply({ type: 'heal' });
  expect(simulation.runUntil(() => cluster.soundAt('n1').includes('n0'), 120_000)).toBe(true);
});
