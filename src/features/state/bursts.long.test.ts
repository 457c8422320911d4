import { expect, test } from 'vitest';
import { LargeCluster } from '../../../test/membership/large-cluster.ts';
import type { StateMessage } from './wire/messages.ts';

const SIZE = 100;
const VALUE = { kind: 'bytes', bytes: Uint8Array.of(1) } as const;

function cluster(config = {}) {
  const { names, simulation } = new LargeCluster(SIZE, { config, zoneSize: 34 });
  const write = (node: string, key: string) =>
    simulation.host(node).call(({ data }, env) => data.mapSet(env, key, VALUE));
  const sizes = () =>
    new Set(simulation.hosts.filter(({ isUp }) => isUp).map((one) => one.protocol.data.mapSize));
  for (const node of names) write(node, 'first'); // A first write waits for a sync.
  simulation.run(20_000);
  return { names, simulation, sizes, write };
}

test('a write by every member is everywhere in 0.6 s, with few gossiped copies', () => {
  const { names, simulation, sizes, write } = cluster();
  let copies = 0;
  simulation.observeMessages({
    handleSend: (message: StateMessage) =>
      void (copies += message.type === 'data-gossip' ? message.entries.length : 0),
    handleReceipt() {},
  });
  for (const node of names) write(node, node);
  simulation.run(600);
  expect([...sizes()]).toEqual([SIZE + 1]);
  simulation.run(10_000);
  expect(copies).toBeLessThan(2 * SIZE * SIZE); // Gossip alone sends 12 to each.
});

test.for([false, true])(
  'the writes of a member that crashes in a burst survive (zones: %s)',
  (zones) => {
    const { names, simulation, sizes, write } = cluster({ zones });
    for (let round = 0; round < 10; round++) {
      for (const node of names.slice(1, 11)) write(node, `${node}-${round}`);
      if (round === 5) write('n0', 'last');
      simulation.run(200);
      if (round === 5) simulation.apply({ type: 'crash', node: 'n0' });
    }
    simulation.run(zones ? 15_000 : 2000);
    expect([...sizes()]).toEqual([102]);
  },
);

test('members that keep rewriting large values go back to gossip, which has a limit', () => {
  const { names, simulation } = cluster();
  let syncs = 0;
  const rewrite = (rounds: number): void => {
    for (let round = 0; round < rounds; round++) {
      const value = { kind: 'bytes', bytes: new Uint8Array(400).fill(round) } as const;
      for (const node of names)
        simulation.host(node).call(({ data }, env) => data.set(env, 'k', value));
      simulation.run(500);
    }
  };
  rewrite(6);
  simulation.observeMessages({
    handleSend: ({ type }: StateMessage) => void (syncs += Number(type === 'data-compare')),
    handleReceipt() {},
  });
  rewrite(4);
  expect(syncs / SIZE).toBeLessThan(4); // A burst would take 10.
});

test('members whose full maps differ stay with gossip, because no sync can make them agree', () => {
  const { names, simulation, write } = cluster({ mapEntriesMax: SIZE / 2 });
  for (const node of names) write(node, node);
  simulation.run(10_000);
  let syncs = 0;
  simulation.observeMessages({
    handleSend: ({ type }: StateMessage) => void (syncs += Number(type === 'data-compare')),
    handleReceipt() {},
  });
  for (let second = 0; second < 10; second++) {
    for (const node of names)
      simulation.host(node).call(({ data }, env) => data.set(env, 'k', VALUE));
    simulation.run(1000);
  }
  expect(syncs / SIZE).toBeLessThan(10);
});

test('a member behind a slow link takes part in few syncs, and catches up', () => {
  const { names, simulation, sizes } = cluster();
  const value = { kind: 'bytes', bytes: new Uint8Array(200) } as const;
  simulation.apply({ type: 'bandwidth', node: 'n0', bitsPerSecond: 512_000 });
  let syncs = 0;
  simulation.observeMessages({
    handleSend(message: StateMessage, _bytes, node) {
      const isFirstReply = message.type === 'data-symbols' && message.symbols.from === 0;
      if (node === 0 && (isFirstReply || message.type === 'data-compare')) syncs++;
    },
    handleReceipt() {},
  });
  for (let i = 0; i < 1000; i++) {
    simulation.host(names[i % SIZE]!).call(({ data }, env) => data.mapSet(env, `k${i}`, value));
    simulation.run(10);
  }
  expect(syncs).toBeLessThan(80); // The burst's pace would give about 130.
  simulation.run(20_000);
  expect([...sizes()]).toEqual([1001]);
});
