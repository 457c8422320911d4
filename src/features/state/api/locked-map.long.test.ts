import { describe, expect, test } from 'vitest';
import { lockCluster } from '../../../../test/support/world-cluster.ts';
import { increment, MANY } from '../../../../test/state/locked-counter.ts';

describe.for(['voters', 'referee'] as const)('with %s', (decider) => {
  test('a holder gets more keys than one reply holds', async () => {
    const { nodes, settle } = await lockCluster(decider, {}, MANY);
    const [writer, reader] = [nodes['n20']!, nodes['n21']!];
    await settle(reader.lock('n', () => {}));
    const fill = () => {
      for (let i = 0; i < 300; i++) void writer.map.set(`k${i}`, 'x'.repeat(400));
    };
    const size = writer.lock('n', fill).then(() => reader.lock('n', () => reader.map.size));
    expect(await settle(size)).toEqual([300]);
  });

  test('the write of a job is not confirmed on the small side of a partition', async () => {
    const { nodes, settle, world } = await lockCluster(decider, {}, ['a', 'b', 'c', 'd', 'e']);
    nodes.a.singleton('leads', () => new Promise(() => {}));
    await world.run(15_000);
    let outcome: unknown;
    const job = async () => {
      world.apply({ type: 'partition', groups: [['d', 'e']] });
      outcome = await increment(nodes.e).catch(({ code }) => code);
    };
    await settle(nodes.e.runOnce('job', { due: nodes.e.wallMs }, job));
    expect(outcome).toBe('WRITE_TIMEOUT');
  });

  test.for([1, 5000])('a full map misses none of %i writes of an earlier term', async (count) => {
    const tuning = { mapEntriesMax: count };
    const { nodes, settle, world } = await lockCluster(decider, { tuning }, [
      'a',
      'b',
      'c',
      'd',
      'e',
    ]);
    const [writer, reader] = [nodes.a, nodes.e];
    const keys = Array.from({ length: count }, (_, i) => `k${i}`);
    await settle(writer.lock('first', () => {}));
    world.partition([['e']]);
    await settle(...keys.map((key) => reader.map.set(`own-${key}`, 1, { replicas: 0 })));
    await settle(writer.lock('n', () => keys.forEach((key) => void writer.map.set(key, 1))));
    world.crash(writer.lockStatus.leader!);
    await world.run(30_000);
    world.heal();
    await world.run(30_000);
    const read = () => keys.filter((key) => reader.map.has(key)).length;
    expect(await settle(reader.lock('n', read))).toEqual(['MAP_UNAVAILABLE']);
    expect(await settle(reader.lock('n', () => 'ran'))).toEqual(['ran']);
    await settle(...keys.map((key) => reader.map.delete(`own-${key}`)));
    await world.run(120_000);
    expect(await settle(reader.lock('n', read))).toEqual([count]);
  });
});
