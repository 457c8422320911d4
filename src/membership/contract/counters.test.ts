import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

test('suspicions, confirmations, refutations and deaths from others are counted', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  world.gossip('b', world.suspicion('c', ['b']));
  world.gossip('d', world.suspicion('c', ['d']));
  expect(world.node.counts.suspicions).toEqual({ raised: 0, heard: 1, confirmed: 1, refuted: 0 });
  world.run(250);
  world.gossip('c', world.update('c', 'alive', { incarnation: 1 }));
  expect(world.node.counts.suspicions.refuted).toBe(1);
  expect(world.eventsOf('member-refuted')[0]?.afterMs).toBeCloseTo(250, 3);
  world.gossip('b', world.update('d', 'dead'));
  expect(world.node.counts.deaths).toEqual({ declared: 0, heard: 1, wrong: 0 });
  expect(world.eventsOf('member-failed')[0]?.afterMs).toBe(0);
  world.gossip('d', world.update('d', 'alive', { incarnation: 1 }));
  expect(world.node.counts.deaths.wrong).toBe(1);
});

test('updates are counted when sent and received, and if they changed the member list', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  world.run(5000); // Until the broadcast queue is empty.
  const before = world.node.counts.updates;
  world.gossip('b', world.suspicion('c', ['b']));
  world.gossip('d', world.suspicion('c', ['b']));
  world.gossip('d', world.suspicion('c', ['d']));
  world.clearEffects();
  world.run(200);
  const { queued, sent, received, applied } = world.node.counts.updates;
  expect(received - before.received).toBe(3);
  expect(applied - before.applied).toBe(2);
  expect(queued - before.queued).toBe(2);
  const updates = world.updatesSent('c');
  expect(sent - before.sent).toBe(updates.length);
  expect(updates.length).toBeGreaterThan(0);
});

test('refutations of this node are counted and reported', () => {
  const world = new IsolatedNode().startAmong('b', 'c', 'd');
  const { info } = world.node;
  const accusers = [{ by: 'b', met: 'silence' }] as const;
  world.gossip('b', { info, status: 'suspect', accusers, ageMs: 0 });
  expect(world.node.counts.refutations).toBe(1);
  expect(world.eventsOf('accused')).toEqual([
    { type: 'accused', status: 'suspect', accusers, health: 1 },
  ]);
  world.gossip('c', { info, status: 'suspect', accusers, ageMs: 0 });
  expect(world.eventsOf('accused')).toHaveLength(1); // Old: already refuted.
});

test('push-pulls are counted by equal and different checksums', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.run(100);
  world.receive('b', { type: 'sync', checksum: world.node.checksum() });
  world.receive('b', { type: 'sync', checksum: world.node.checksum() + 1 });
  expect(world.node.counts.exchanges).toMatchObject({ equal: 1, differing: 1 });
});

test('indirect pings for others are counted', () => {
  const world = new IsolatedNode().startAmong('b', 'c');
  world.receive('b', { type: 'ping-request', seq: 7, target: world.route('c'), updates: [] });
  expect(world.node.counts.relays).toEqual({ sent: 1, answered: 0 });
  world.run(50);
  expect(world.node.counts.relays).toEqual({ sent: 1, answered: 1 });
});
