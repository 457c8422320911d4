import { expect, test } from 'vitest';
import { report } from '../../../test/membership/discovery.ts';
import { SEEDS } from '../../../test/membership/joining-node.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

test.for([true, false])('a missing process is awaited only if it is earlier: %s', (isEarlier) => {
  const isolated = new IsolatedNode().start();
  const address = isolated.address('a');
  const listed = [{ address, isEarlier, accepts: true }];
  const table = report(isolated, { entries: listed });
  expect(table.missing).toMatchObject([{ address }]);
  expect(table.isAwaited(isolated.env.now)).toBe(isEarlier);
});

test.for([
  { accepts: false, watched: 40 },
  { accepts: true, watched: 4 },
])('of 40 missing processes, $watched are watched if `accepts` is $accepts', (options) => {
  const { table } = listForty(options.accepts);
  expect(table.missing).toHaveLength(40);
  expect(table.watched.size).toBe(options.watched);
});

test('a long list of missing processes is updated once for many new members', () => {
  const { isolated, table, names } = listForty(false);
  isolated.clearEffects();
  isolated.gossip('p0', ...names.map((name) => isolated.update(name)));
  isolated.run(1);
  expect(table.missing).toEqual([]);
  expect(isolated.eventsOf('missing-changed')).toHaveLength(1);
});

function listForty(accepts: boolean) {
  const isolated = new IsolatedNode().start();
  const names = Array.from({ length: 40 }, (_, i) => `p${i}`);
  const listed = names.map((name) => ({
    address: isolated.address(name),
    isEarlier: true,
    accepts,
  }));
  const table = report(isolated, { entries: listed });
  return { isolated, table, names };
}

test('a local seed that closes connections but answers a packet counts as silent', () => {
  const world = new IsolatedNode().start();
  const seed = '127.0.0.1:7000';
  const table = report(world, { addresses: [seed] });
  world.command((_, env) => table.handlePort(env, seed, 'refused'));
  expect(table.unanswered).toEqual([]);
  world.command((_, env) => table.handleAnswer(env, seed, world.info('b').nodeId));
  expect(table.unanswered).toEqual([seed]);
  world.command((_, env) => table.handleRefusal(env, seed));
  expect(table.unanswered).toEqual([]);
});

test('a seed at which this node has answered itself is not unmet', () => {
  const world = new IsolatedNode().start();
  const table = report(world, { addresses: SEEDS });
  expect([table.unmetSeeds, table.isSeed]).toEqual([SEEDS, false]);
  world.command((node, env) => table.handleAnswer(env, SEEDS[0]!, node.info.nodeId));
  expect([table.unmetSeeds, table.isSeed]).toEqual([SEEDS.slice(1), true]);
  report(world, { addresses: SEEDS.slice(0, 1) });
  expect(table.unmetSeeds).toBe(undefined);
});

test('a seed that advertises another address counts as met after it has left', () => {
  const world = new IsolatedNode().start();
  const table = report(world, { addresses: ['10.9.9.9:7946'] });
  world.gossip('b', world.update('b', 'left'));
  expect(table.unmetSeeds).toEqual(['10.9.9.9:7946']);
  world.command((_, env) => table.handleAnswer(env, '10.9.9.9:7946', world.info('b').nodeId));
  expect(table.unmetSeeds).toBe(undefined);
});

test('only NXDOMAIN and a refusal on this machine count as answers', () => {
  const world = new IsolatedNode().start();
  const gaps = (['pending', 'failed', 'absent'] as const).map((name) => ({ name, lookup: name }));
  const addresses = [...SEEDS, '127.0.0.1:7000'];
  const table = report(world, { addresses, gaps });
  world.command((_, env) => {
    table.handlePort(env, addresses[0]!, 'silent');
    for (const address of addresses.slice(1)) table.handlePort(env, address, 'refused');
  });
  expect(table.unanswered).toEqual(['the lookup of pending', 'the lookup of failed', ...SEEDS]);
});

test.for([
  { expiryMs: undefined, unanswered: [SEEDS[0]] },
  { expiryMs: 30_000, unanswered: [] },
])('a silent entry is awaited unless it would be renewed: $expiryMs', (expected) => {
  const world = new IsolatedNode().start();
  const seen = { entries: [{ address: SEEDS[0]!, isEarlier: true, expiryMs: expected.expiryMs }] };
  const table = report(world, seen);
  world.command((_, env) => table.handlePort(env, SEEDS[0]!, 'silent'));
  for (let i = 0; i < 2; i++) report(world, seen);
  expect(table.unanswered).toEqual(expected.unanswered);
});
