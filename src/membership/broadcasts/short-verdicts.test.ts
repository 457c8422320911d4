import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { updateBytes } from '../wire/member-codec.ts';

const CALM = { probeIntervalMs: 1e6, reconnectIntervalMs: 8e7, exchangeIntervalMs: 8e7 };
const TAGS = { zone: 'a', text: 'x'.repeat(200) };
const TAGGED = { incarnation: 1, tags: TAGS };
const OMITTED = { incarnation: 1, tags: { '\0': '' } };

/** The member x got its tags this long ago. */
function taggedSince(ms: number, others = ['b', 'c']): IsolatedNode {
  const world = new IsolatedNode(CALM).startAmong('x', ...others);
  world.gossip('b', world.update('x', 'alive', TAGGED));
  world.run(ms);
  world.clearEffects();
  return world;
}

function gossipAbout(world: IsolatedNode, name: string) {
  world.clearEffects();
  world.run(250);
  const updates = world.sentOf('gossip').flatMap(({ message }) => message.updates);
  return updates.find(({ info }) => info.name === name)!;
}

test('suspicions and deaths are gossiped without tags, and departures with them', () => {
  const world = taggedSince(30_000);
  world.gossip('b', world.suspicion('x', ['b'], TAGGED));
  expect(updateBytes(gossipAbout(world, 'x'))).toBeLessThan(50);
  world.gossip('b', world.update('x', 'dead', TAGGED));
  expect(updateBytes(gossipAbout(world, 'x'))).toBeLessThan(50);
  world.gossip('b', world.update('x', 'left', TAGGED));
  expect(gossipAbout(world, 'x').info.tags).toEqual(TAGS);
});

test('a verdict keeps recent tags, which others may still lack', () => {
  const world = taggedSince(29_000);
  world.gossip('b', world.suspicion('x', ['b'], TAGGED));
  expect(gossipAbout(world, 'x').info.tags).toEqual(TAGS);
});

test('a verdict about a member without tags stays as it is', () => {
  const world = taggedSince(30_000);
  world.gossip('b', world.suspicion('c', ['b']));
  expect(gossipAbout(world, 'c').info.tags).toEqual({});
});

test('events, the list and pages have the tags after short verdicts', () => {
  const world = taggedSince(30_000);
  world.gossip('b', world.suspicion('x', ['b'], OMITTED));
  world.gossip('c', world.suspicion('x', ['c'], OMITTED));
  world.gossip('b', world.update('x', 'dead', OMITTED));
  const events = [...world.eventsOf('member-suspected'), ...world.eventsOf('member-failed')];
  expect(events.map(({ member }) => member.tags)).toEqual([TAGS, TAGS, TAGS]);
  expect(world.node.member('x')!.tags).toEqual(TAGS);
  world.receive('b', { type: 'sync', checksum: 1 });
  expect(world.updatesSent('x')).toMatchObject([{ status: 'dead', info: { tags: TAGS } }]);
});

test('a short verdict about an unknown version starts a push-pull instead of being applied', () => {
  for (const name of ['x', 'stranger']) {
    const world = taggedSince(30_000);
    world.gossip('b', world.suspicion(name, ['b'], { ...OMITTED, incarnation: 2 }));
    expect(world.events).toEqual([]);
    world.run(100);
    expect(world.sentOf('sync')).toHaveLength(1);
  }
});

test('a short verdict about an earlier version is ignored', () => {
  const world = taggedSince(30_000);
  world.gossip('b', world.suspicion('x', ['b'], { ...OMITTED, incarnation: 0 }));
  world.run(400);
  expect([world.events, world.sent]).toEqual([[], []]);
});

test('a crash overtakes the suspicions of an outage', () => {
  const lost = Array.from({ length: 100 }, (_, i) => `m${i}`);
  const world = taggedSince(30_000, ['b', ...lost]);
  world.gossip('b', ...lost.map((name) => world.suspicion(name, ['b'])));
  world.gossip('b', world.suspicion('x', ['b:refused'], TAGGED));
  world.run(30);
  expect(world.sentOf('gossip')[0]!.message.updates[0]!.info.name).toBe('x');
});
