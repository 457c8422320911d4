import { expect, test } from 'vitest';
import type { LargeCluster } from '../../../test/membership/large-cluster.ts';
import { settledCluster } from '../../../test/membership/lost-machine.ts';

const node = 'n0';

/** Twice the maximum suspicion timeout. */
function boundMs(size: number): number {
  return 2 * 6 * 4000 * Math.max(1, Math.log10(size));
}

function liveCounts({ running }: LargeCluster): number[] {
  return [...new Set(running.map(({ protocol }) => protocol.live))];
}

test('the last survivor reports all others as failed', () => {
  for (const size of [4, 10, 30, 100]) {
    const cluster = settledCluster(size, {}, 1);
    const suspected = new Set<string>();
    cluster.simulation.on((_host, event) => {
      if (event.type === 'member-suspected') suspected.add(event.member.name);
    });
    expect(cluster.fail(cluster.names.slice(1), 'power-off')).toBeLessThan(boundMs(size));
    expect(suspected.size).toBe(size - 1);
  }
});

test('a member that was only cut off returns, and nobody has to refute', () => {
  for (const size of [30, 100]) {
    const cluster = settledCluster(size, {}, 1);
    const { simulation } = cluster;
    simulation.apply({ type: 'partition', groups: [[node]] });
    simulation.run(boundMs(size));
    expect(simulation.host(node).protocol.live).toBe(1);
    const events: string[] = [];
    simulation.on(({ name }, { type }) => void (name !== node && events.push(type)));
    simulation.apply({ type: 'heal' });
    simulation.run(15_000);
    expect(liveCounts(cluster)).toEqual([size]);
    expect(events.filter((type) => /accused|suspected|failed/.test(type))).toEqual([]);
  }
});

test('members that failed during the cut stay dead when it ends', () => {
  const cluster = settledCluster(30, {}, 1);
  cluster.simulation.apply({ type: 'partition', groups: [[node]] });
  for (const name of cluster.names.slice(2))
    cluster.simulation.apply({ type: 'power-off', node: name });
  cluster.simulation.run(boundMs(30));
  const returned: string[] = [];
  cluster.simulation.on((_host, event) => {
    if (event.type === 'member-rejoined') returned.push(event.member.name);
  });
  cluster.simulation.apply({ type: 'heal' });
  cluster.simulation.run(60_000);
  expect([returned.sort(), liveCounts(cluster)]).toEqual([['n0', 'n1'], [2]]);
});

test('a long pause does not count as silence', () => {
  const { simulation } = settledCluster(30, {}, 1);
  simulation.apply({ type: 'partition', groups: [[node]] });
  simulation.apply({ type: 'pause', node });
  simulation.run(boundMs(30));
  simulation.apply({ type: 'resume', node });
  simulation.run(10_000);
  expect(simulation.host(node).protocol.live).toBe(30);
});

test('refusals from dead members do not keep the survivor waiting', () => {
  const cluster = settledCluster(30, {}, 1);
  cluster.fail(['n1', 'n2']);
  expect(cluster.fail(cluster.names.slice(3), 'power-off')).toBeLessThan(boundMs(30));
});

test('members that were all cut off from each other find each other at once', () => {
  for (const seed of [1, 2, 3]) {
    const cluster = settledCluster(30, {}, seed);
    const { names, simulation } = cluster;
    simulation.apply({ type: 'partition', groups: names.map((name) => [name]) });
    simulation.run(boundMs(30));
    expect(liveCounts(cluster)).toEqual([1]);
    simulation.apply({ type: 'heal' });
    simulation.run(3000);
    expect(liveCounts(cluster)).toEqual([30]);
  }
});

test('a stale list revives nobody, and its owner learns of the deaths', () => {
  const cluster = settledCluster(30, {}, 1);
  const { names, simulation } = cluster;
  simulation.apply({ type: 'pause', node: 'n1' });
  for (const name of names.slice(2)) simulation.apply({ type: 'power-off', node: name });
  simulation.run(boundMs(30));
  const returned: string[] = [];
  simulation.on(({ name }, event) => {
    if (name === node && event.type === 'member-rejoined') returned.push(event.member.name);
  });
  simulation.apply({ type: 'resume', node: 'n1' });
  simulation.run(60_000);
  expect([returned, liveCounts(cluster)]).toEqual([['n1'], [2]]);
  expect(simulation.host(node).protocol['view'].tombstones.presumed).toEqual([]);
});

test('a member that is cut off again during its return confirms no deaths', () => {
  const { simulation } = settledCluster(300, {}, 1);
  const { protocol } = simulation.host(node);
  simulation.apply({ type: 'partition', groups: [[node]] });
  simulation.run(boundMs(300));
  simulation.apply({ type: 'heal' });
  for (let ms = 0; protocol.live === 1 && ms < 60_000; ms += 10) simulation.run(10);
  simulation.apply({ type: 'partition', groups: [[node]] });
  simulation.run(5000);
  const { presumed } = protocol['view'].tombstones;
  expect([presumed.length > 0, presumed.length]).toEqual([true, 300 - protocol.live]);
});

test('a member returns even if UDP has been blocked meanwhile', () => {
  const cluster = settledCluster(30, {}, 1);
  const { simulation } = cluster;
  simulation.apply({ type: 'partition', groups: [[node]] });
  simulation.run(boundMs(30));
  simulation.apply({ type: 'heal' });
  simulation.apply({ type: 'udp-cut' });
  simulation.run(60_000);
  expect(liveCounts(cluster)).toEqual([30]);
});
