/** Extra probes after a failure, because many members may have crashed together. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const MEMBERS = Array.from({ length: 30 }, (_, i) => `m${i}`);

/** Only `live` members reply. The first probe has just failed: x is suspected. */
function afterFailure(live: readonly string[]): IsolatedNode {
  // Without the pings of a roll call.
  const world = new IsolatedNode({ quality: false }).startAmong('x', ...MEMBERS);
  world.responsive.delete('x');
  const { atMs, message } = world.untilPinged('x');
  world.responsive.clear();
  for (const name of live) world.responsive.add(name);
  if (live.length > 0) {
    world.runTo(atMs + 900);
    for (const { to } of world.sentOf('ping-request')) {
      const helper = live.find((name) => world.route(name) === to);
      const nack = { type: 'nack', seq: message.seq, failure: 'silence', updates: [] } as const;
      if (helper !== undefined) world.receive(helper, nack);
    }
  }
  world.runTo(atMs + 999);
  world.clearEffects();
  world.run(2);
  expect(world.status('x')).toBe('suspect');
  return world;
}

function suspects(world: IsolatedNode): string[] {
  return MEMBERS.filter((name) => world.status(name) !== 'alive');
}

test('a failed probe leads to four extra ones, and those that succeed to none', () => {
  const world = afterFailure(MEMBERS);
  expect(world.sentOf('ping')).toHaveLength(1 + 4);
  world.run(900);
  expect(world.sentOf('ping')).toHaveLength(1 + 4 + 1); // One more for the successor.
  expect(suspects(world)).toEqual([]);
});

test('without any reply, all others are pinged, and no helpers are asked for them', () => {
  const world = afterFailure([]);
  expect(new Set(world.sentOf('ping').map(({ to }) => to)).size).toBe(13);
  world.run(501);
  expect(new Set(world.sentOf('ping').map(({ to }) => to)).size).toBeGreaterThanOrEqual(30);
  world.run(900);
  expect(world.sentOf('ping-request').length).toBeLessThanOrEqual(3);
  world.run(10_000);
  // Regular probes accuse without proof, one in each period.
  expect(suspects(world).length).toBeLessThan(5);
});

test('an extra probe needs a NACK, for example of the only member that still replies', () => {
  const world = afterFailure([]);
  world.receive('m7', { type: 'gossip', updates: [] });
  world.run(1001);
  const requests = world.sentOf('ping-request', 'm7');
  expect(requests.length).toBeGreaterThan(25);
  const before = suspects(world).length;
  for (const { message } of requests) {
    world.receive('m7', { type: 'nack', seq: message.seq, failure: 'silence', updates: [] });
  }
  expect(suspects(world)).toHaveLength(before); // They have a little more time to reply.
  world.run(200);
  expect(suspects(world).length).toBeGreaterThan(25);
  expect(world.status('m7')).toBe('alive');
});
