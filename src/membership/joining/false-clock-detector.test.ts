import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { admit, lastPage, newcomer } from '../../../test/membership/joining-node.ts';

const YEAR_MS = 365 * 86_400_000;
const WELCOME = { type: 'admit', outcome: 'welcome', generation: 0, streams: 'yes' } as const;

test('a node with a wrong cluster time rejoins if as many members as it knows disagree', () => {
  const world = newcomer();
  const trueMs = Math.floor(world.env.wallMs);
  const falseMs = trueMs + YEAR_MS;
  world.receive('s1', {
    type: 'admit',
    outcome: 'welcome',
    generation: falseMs,
    streams: 'yes',
    wallMs: falseMs,
  });
  lastPage(world, 's1', 'x');
  expect(world.node.info.generation).toBeGreaterThan(falseMs);
  expect(world.node.live).toBe(3);
  for (const by of ['y', 'z', 'z']) admit(world, by);
  expect(world.node.live).toBe(3); // Two reporters are fewer than its members.
  world.clearEffects();
  admit(world, 's2', trueMs + 5);
  expect(world.events).toContainEqual({ type: 'slept', forMs: 0, forgotten: 2 });
  lastPage(world, 's2');
  expect(world.node.info.generation).toBe(trueMs + 6);
  expect(world.node.member('x')).toBeUndefined();
});

test('a node rejoins if it has accepted a generation that most of its members reject', () => {
  const world = newcomer();
  const trueMs = Math.floor(world.env.wallMs);
  world.receive('s1', { ...WELCOME, wallMs: trueMs + YEAR_MS });
  lastPage(world, 's1', 'x', 'y', 'z');
  world.gossip('x', world.update('x', 'alive', { generation: trueMs + YEAR_MS }));
  world.clearEffects();
  for (const by of ['y', 'z', 'z']) admit(world, by);
  expect(world.events).toEqual([]);
  expect(world.sentOf('sync')).toHaveLength(6); // Three for each reporter.
  admit(world, 'x');
  expect(world.events).toContainEqual({ type: 'slept', forMs: 0, forgotten: 4 });
});

test('a node keeps its generation if its own clock disagrees with the reports', () => {
  const world = new IsolatedNode().startAmong('a');
  const wallMs = Math.floor(world.env.wallMs) - YEAR_MS;
  for (const by of ['x', 'y', 'z']) {
    world.receive(by, { ...WELCOME, wallMs });
  }
  expect(world.node.live).toBe(2);
  expect(world.events).toEqual([]);
});

test('reports of members that have ended do not count', () => {
  const world = new IsolatedNode().startAmong('a', 'b', 'w', 'x', 'y', 'z');
  const trueMs = Math.floor(world.env.wallMs);
  const wallMs = trueMs - YEAR_MS;
  world.gossip('a', world.update('a', 'alive', { generation: trueMs }));
  for (const by of ['w', 'x', 'y', 'z']) {
    world.receive(by, { ...WELCOME, wallMs });
    world.gossip('a', world.update(by, 'left'));
  }
  expect(world.eventsOf('slept')).toEqual([]);
  expect(world.node.live).toBe(3);
});

test('a node follows a later time only with most of its members, and never one machine', () => {
  const hasRejoined = (members: string[], reporters: string[]): boolean => {
    const world = new IsolatedNode().startAmong(...members);
    const wallMs = Math.floor(world.env.wallMs) + YEAR_MS;
    world.receive(members[0]!, { ...WELCOME, wallMs: wallMs - YEAR_MS });
    for (const by of reporters) world.receive(by, { ...WELCOME, wallMs });
    return world.eventsOf('slept').length > 0;
  };
  expect(hasRejoined(['a'], ['a', 'a', 'a'])).toBe(false);
  expect(hasRejoined(['a'], ['x', 'y', 'z'])).toBe(false);
  expect(hasRejoined(['a', 'b'], ['a', 'x', 'y', 'z'])).toBe(false);
  expect(hasRejoined(['a'], ['a', 'x'])).toBe(true);
  expect(hasRejoined(['a', 'b'], ['a', 'b'])).toBe(true);
});
