import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const CALM = { probeIntervalMs: 1_000_000, exchangeIntervalMs: 86_400_000 } as const;

test('dead members are contacted again and again, whichever instance is there', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  world.gossip('b', world.update('c', 'dead'));
  world.run(600_000);
  const asked = world.sentOf('sync');
  expect(new Set(asked.map(({ to }) => to))).toEqual(new Set([world.anyoneAt('c')]));
  // Every 5 to 15 s, 10 on average.
  expect(asked.length).toBeGreaterThan(40);
  expect(asked.length).toBeLessThan(80);
});

test('the address of a dead member is contacted less and less while a foreign node answers', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c', 'd');
  world.gossip('b', world.update('c', 'dead'), world.update('d', 'dead'));
  const attempts = { c: 0, d: 0 };
  for (let ms = 0; ms < 7_200_000; ms += 5000) {
    world.clearEffects();
    world.run(5000);
    const asked = world.sentOf('sync').map(({ to }) => to);
    if (asked.includes(world.anyoneAt('d'))) attempts.d++;
    if (!asked.includes(world.anyoneAt('c'))) continue;
    attempts.c++;
    world.command((node, env) => node.handleStranger(env, world.address('c')));
  }
  expect(attempts.d).toBeGreaterThan(600);
  expect(attempts.c).toBeGreaterThan(5);
  expect(attempts.c).toBeLessThan(15);
});

test('members that left, were evicted or are alive are not contacted', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c', 'd', 'e');
  world.gossip('b', world.update('c', 'left'), world.update('d', 'evicted'));
  world.gossip('b', world.suspicion('e', ['b']));
  world.run(20_000);
  expect(world.sentOf('sync')).toEqual([]);
});

test('in a large cluster, each node makes fewer attempts', () => {
  const world = new IsolatedNode(CALM).startAmong(...Array.from({ length: 79 }, (_, i) => `n${i}`));
  world.gossip('n0', world.update('x', 'dead'));
  world.run(3_600_000);
  // 360 ticks with a chance of 1/20: four attempts per interval by eighty nodes together.
  expect(world.sentOf('sync').length).toBeGreaterThan(5);
  expect(world.sentOf('sync').length).toBeLessThan(40);
});

test('a new instance at the address of a member is contacted at once, and once only', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c');
  const asked = (): number =>
    world.sentOf('sync').filter(({ to }) => to === world.anyoneAt('c')).length;
  for (let i = 0; i < 10; i++) world.failSend(world.route('c'), 0, 'gone');
  expect(asked()).toBe(1);
  world.run(200);
  world.failSend(world.route('c'), 0, 'gone');
  expect(asked()).toBe(2);
});

test('a new instance at an unknown address is ignored', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  world.failSend(world.route('z'), 0, 'gone');
  expect(world.sentOf('sync')).toEqual([]);
});

test('many members that died long ago do not delay the contact with a recent one', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  for (let i = 0; i < 240; i++) world.gossip('b', world.update(`old${i}`, 'dead'));
  world.gossip('b', world.update('c', 'dead'));
  world.run(600_000);
  const asked = world.sentOf('sync').map(({ to }) => to);
  // In every second round of 60. An equal share would be 4 attempts.
  expect(asked.filter((to) => to === world.anyoneAt('c')).length).toBeGreaterThan(15);
  expect(new Set(asked).size).toBeGreaterThan(150);
});
