/** New addresses of seeds and of this node. */
import { expect, test } from 'vitest';
import { report } from '../../../test/membership/discovery.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

test('seeds with new addresses replace the old ones and are contacted at once', () => {
  const world = new IsolatedNode({ seeds: [] }).startAmong('a');
  const [old, fresh] = [world.address('old'), world.address('fresh')];
  world.command((node, env) => node.join(env, [old]));
  expect(world.sentOf('sync').map(({ to }) => to)).toEqual([world.anyoneAt('old')]);
  world.clearEffects();
  report(world, { addresses: [fresh] });
  expect(world.sentOf('sync').map(({ to }) => to)).toEqual([world.anyoneAt('fresh')]);
  world.clearEffects();
  report(world, { addresses: [fresh] });
  expect(world.sentOf('sync')).toEqual([]);
  world.run(60_000);
  const tried = new Set(world.sentOf('sync').map(({ to }) => world.book.addressOf(to)));
  expect([tried.has(fresh), tried.has(old)]).toEqual([true, false]);
});

test('a joining node contacts the new addresses of its seeds', () => {
  const world = new IsolatedNode({ seeds: ['10.0.1.1:7946'] });
  const fresh = world.address('fresh');
  world.start();
  world.clearEffects();
  report(world, { addresses: [fresh, '10.0.0.1:7946'] });
  world.run(3000);
  const asked = new Set(world.sentOf('join').map(({ to }) => world.book.addressOf(to)));
  expect([...asked]).toEqual([fresh]);
});

test('a node with a new address broadcasts it once, as the same instance', () => {
  const world = new IsolatedNode().startAmong('a', 'b');
  const before = world.node.info;
  world.command((node, env) => node.changeAddress(env));
  expect(world.node.info).toBe(before);
  world.env.self = world.book.peer('10.9.9.9:1', before.nodeId);
  world.command((node, env) => node.changeAddress(env));
  world.command((node, env) => node.changeAddress(env));
  const { incarnation, nodeId, generation } = before;
  expect(world.node.info).toMatchObject({
    incarnation: incarnation + 1,
    nodeId,
    generation: generation,
  });
  expect(world.node.self.address).toBe('10.9.9.9:1');
  world.run(300);
  const told = world.updatesSent('self').at(-1);
  expect(told === undefined ? '' : world.book.addressOf(told.info.peer)).toBe('10.9.9.9:1');
});

test('a node reports if TCP connections to it fail, and if they work again', () => {
  const world = new IsolatedNode().startAmong('a', 'b');
  const accusers = [{ by: 'b', met: 'refused' }] as const;
  const news = world.updateAboutSelf('suspect');
  world.gossip('a', { ...news, accusers });
  expect(world.node.info.streams).toBe('no');
  const blocked = (event: { readonly type: string }) => event.type === 'streams-blocked';
  const told = [{ type: 'streams-blocked', blocked: true, direction: 'in' }];
  expect(world.events.filter(blocked)).toEqual(told);
  world.clearEffects();
  world.receive('a', { type: 'probe', seq: 7, updates: [] });
  expect(world.node.info.streams).toBe('yes');
  expect(world.events.filter(blocked)).toEqual([{ ...told[0], blocked: false }]);
});
