/** Iterators that a program does not read. */
import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';
import type { Cluster } from './cluster.ts';

const MIB = 2 ** 20;
const bufferMax = 1_000_000;
const value = (i: number): Uint8Array => new Uint8Array(MIB).fill(i);

interface Unread {
  readonly open: (node: Cluster) => AsyncIterator<{ readonly type: string }>;
  /** Causes events of about 1 MiB. */
  readonly write: (node: Cluster, i: number) => unknown;
}

test.for(
  Object.entries<Unread>({
    'topic.events': {
      open: (node) => node.topic('t').events({ bufferMax }),
      write: (node) => {
        for (let i = 0; i < 17; i++) void node.topic('t').publish(new Uint8Array(62_000));
      },
    },
    'map.watch': {
      open: ({ map }) => map.watch('', { bufferMax }),
      write: ({ map }, i) => map.set('k', value(i)),
    },
    'state.watch': {
      open: ({ state }) => state.watch('', { bufferMax }),
      write: ({ state }) => {
        for (let i = 0; i < 820; i++) state.set('k', new Uint8Array(512));
      },
    },
    'everywhere.watch': {
      open: ({ everywhere }) => everywhere.watch('', { bufferMax }),
      write: ({ state }, i) => state.set('k', value(i)),
    },
    events: {
      open: (node) => node.events({ bufferMax }),
      write: ({ state }, i) => state.set('k', value(i)),
    },
  }),
)('%s holds at most 64 MiB, and reports what it drops', async ([what, { open, write }]) => {
  const { world, nodes } = await worldCluster(['a']);
  const warnings = () => world.log.filter(({ text }) => text.startsWith(`${what}: an iterator`));
  const iterator = open(nodes.a);
  let writes = 0;
  while (warnings().length === 0 && writes < 70) {
    write(nodes.a, ++writes);
    await world.run(10);
  }
  expect(writes).toBeGreaterThan(30);
  expect(warnings()).toHaveLength(1);
  expect(await world.until(iterator.next())).toMatchObject({ value: { type: 'overflow' } });
});

test('the present entries of a watch all arrive, whatever their size', async () => {
  const { world, nodes } = await worldCluster(['a']);
  const large = value(1);
  for (let i = 0; i < 70; i++) nodes.a.state.set(`k${i}`, large);
  const changes = nodes.a.everywhere.watch('', { present: true });
  expect(await world.until(changes.next())).toMatchObject({ value: { key: 'k0' } });
});

test('a query leaves its signal, also if nobody reads the answers', async () => {
  const { world, nodes } = await worldCluster(['a']);
  const { signal } = new AbortController();
  await world.until(nodes.a.query('load', undefined, { signal }).result);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});
