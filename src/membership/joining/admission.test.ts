/** A node that a seed has accepted. `join-faults.long.test.ts` has whole clusters. */
import { expect, test } from 'vitest';
import { admit, lastPage, newcomer, SEEDS } from '../../../test/membership/joining-node.ts';
import { SYNCING, welcome } from '../../../test/membership/joining-node.ts';
import type { IsolatedNode } from '../../../test/support/isolated-node.ts';

/** The first round of requests is cleared from the effects. */
function invited(): IsolatedNode {
  const world = newcomer({ seeds: SEEDS.slice(0, 1) });
  admit(world);
  world.receive('s1', { type: 'wave-invite', contacts: ['c1', 'c2'].map((c) => world.address(c)) });
  world.clearEffects();
  return world;
}

function asked(world: IsolatedNode): string[] {
  const addresses = world.sentOf('join').map(({ to }) => world.book.addressOf(to));
  return ['s1', 's2', 'c1', 'c2'].filter((name) => addresses.includes(world.address(name)));
}

test('asks only its contacts after two seconds without a sign of its seed', () => {
  const world = invited();
  world.run(1990);
  expect(asked(world)).toEqual([]);
  world.run(510);
  expect(asked(world)).toEqual(['c1', 'c2']);
});

test('an ack from before the admission does not make a dead seed look busy', () => {
  const world = newcomer({ seeds: SEEDS.slice(0, 1) });
  world.receive('s1', { type: 'ack', seq: 999, updates: [world.update('c1')] });
  admit(world);
  world.run(2500);
  expect(asked(world)).toContain('c1');
});

test('waits longer for a seed that answers pings, and then asks only that seed', () => {
  const world = invited();
  world.responsive.add('s1');
  world.run(2990);
  expect(asked(world)).toEqual([]);
  world.run(760);
  expect(asked(world)).toEqual(['s1']);
});

test('asks its contacts if the seed answers only the first ping', () => {
  const world = invited();
  world.responsive.add('s1');
  world.run(1300);
  world.responsive.delete('s1');
  world.run(2450);
  expect(asked(world)).toEqual(['c1', 'c2']);
});

test('each page restarts the deadline', () => {
  const world = invited();
  for (let page = 0; page < 10; page++) {
    world.run(1900);
    world.receive('s1', { type: 'page', updates: [], last: false, wantsReply: false });
  }
  expect(asked(world)).toEqual([]);
});

test('returns to its seeds as soon as all contacts have refused', () => {
  const world = invited();
  world.run(2500);
  for (const { to, token } of world.sentOf('join')) world.failSend(to, token, 'refused');
  expect(asked(world)).toContain('s1');
});

test('the late list of a ready seed still ends the join', () => {
  const world = invited();
  world.run(2500);
  lastPage(world, 's1');
  expect(world.eventsOf('joined')).toHaveLength(1);
});

test.for([
  { second: 'ready', joins: 1 },
  { second: 'starting', joins: 0 },
])('the list of a second seed that is $second ends $joins joins', ({ second, joins }) => {
  const world = newcomer();
  admit(world, 's1');
  if (second === 'ready') admit(world, 's2');
  else world.receive('s2', welcome(world, SYNCING));
  lastPage(world, 's2');
  expect(world.eventsOf('joined')).toHaveLength(joins);
});

test('a node that leaves after its wave tells the seed and other members', () => {
  const world = invited();
  world.receive('parent', { type: 'wave-offer' });
  lastPage(world, 'parent');
  world.receive('parent', { type: 'wave', seed: world.info('s1').nodeId, relays: [], leaves: [] });
  world.run(5);
  world.clearEffects();
  world.command((node, env) => node.leave(env, 0));
  const left = [{ message: { updates: [{ info: { name: 'self' }, status: 'left' }] } }];
  expect(world.sentOf('page', 's1')).toMatchObject(left);
  expect(world.sentOf('gossip', 'parent').slice(0, 1)).toMatchObject(left);
});
