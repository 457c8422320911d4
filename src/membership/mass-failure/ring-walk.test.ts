/** The probes that follow a suspicion, because many members may have failed together. */
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import { hashText } from '../../core/index.ts';
import { UNSOUND_TAG } from '../members/quality.ts';

const distance = (name: string) => (hashText(name) - hashText('self')) >>> 0;
/** In the order in which they follow this node in the ring. */
const RING = Array.from({ length: 60 }, (_, i) => `m${i}`).sort(
  (a, b) => distance(a) - distance(b),
);
const FAR = RING.slice(40);
const ACCUSERS = RING.slice(30, 34);

/** Without roll calls, and the first regular probe comes after the test. */
function among(silent: readonly string[] = []): IsolatedNode {
  const world = new IsolatedNode({ quality: false, probeIntervalMs: 1e6 }).startAmong(...RING);
  for (const name of silent) world.responsive.delete(name);
  world.run(5000);
  return world;
}

/** Reports suspicions, and runs the gossip round that starts the walk. */
function suspect(world: IsolatedNode, names: readonly string[], accusers = ACCUSERS): IsolatedNode {
  world.clearEffects();
  world.gossip('m0', ...names.map((name) => world.suspicion(name, accusers)));
  world.run(220);
  return world;
}

/** Returns the positions in the ring. */
function pinged(world: IsolatedNode): number[] {
  return RING.flatMap((name, i) => (world.sentOf('ping', name).length > 0 ? i : []));
}

test('one suspicion leads to one probe, and several to one for each accuser that is needed', () => {
  expect(pinged(suspect(among(), FAR.slice(0, 1)))).toEqual([0]);
  expect(pinged(suspect(among(), FAR.slice(0, 2)))).toEqual([0, 1, 2, 3]);
});

test('the walk passes failed members until four have answered', () => {
  const world = suspect(among([RING[1]!, RING[3]!]), FAR);
  world.run(3000);
  expect(pinged(world).slice(0, 6)).toEqual([0, 1, 2, 3, 4, 5]);
  expect(pinged(world).length).toBeLessThanOrEqual(10); // Each timeout allows two more.
});

test('a suspect is probed only while it lacks accusers', () => {
  const suspects = [RING[0]!, RING[2]!];
  expect(pinged(suspect(among(suspects), suspects))).toEqual([1, 3, 4, 5]);
  expect(pinged(suspect(among(suspects), suspects, ['m0']))).toEqual([0, 1, 2, 3, 4, 5]);
});

test('unsound members are not probed, because their timeouts are normal', () => {
  const world = among();
  const tags = { [UNSOUND_TAG]: '' };
  world.gossip('m0', world.update(RING[1]!, 'alive', { incarnation: 1, tags }));
  expect(pinged(suspect(world, FAR))).toEqual([0, 2, 3, 4]);
});

test('a node that is short of CPU sends no extra probes', () => {
  const world = among();
  world.setDelay(2000);
  expect(pinged(suspect(world, FAR))).toEqual([]);
});

test('in an outage, an ack counts for two periods only', () => {
  const world = new IsolatedNode({ quality: false }).startAmong(...RING);
  suspect(world, FAR.slice(0, 10)).run(2000);
  expect(pinged(suspect(world, FAR.slice(10)))).toEqual(expect.arrayContaining([0, 1, 2, 3]));
});

test('without any reply, all others are pinged within a second, and no helpers are asked', () => {
  const world = suspect(among(RING), FAR.slice(0, 1));
  world.run(1000);
  expect(pinged(world)).toHaveLength(RING.length - 1);
  world.run(10_000);
  expect(world.sentOf('ping-request')).toEqual([]);
  expect(world.node.suspectCount).toBe(1);
});

test('an extra probe needs a NACK, for example of the only member that still replies', () => {
  const world = suspect(among(RING), FAR.slice(0, 1));
  world.run(1000);
  world.receive('m7', { type: 'gossip', updates: [] });
  world.run(500);
  const requests = world.sentOf('ping-request', 'm7');
  expect(requests.length).toBeGreaterThan(25);
  for (const { message } of requests)
    world.receive('m7', { type: 'nack', seq: message.seq, failure: 'silence', updates: [] });
  expect(world.node.suspectCount).toBe(1); // They have a little more time to reply.
  world.run(200);
  expect(world.node.suspectCount).toBeGreaterThan(25);
  expect(world.status('m7')).toBe('alive');
});
