import { expect, test } from 'vitest';
import { IsolatedNode, timersSet } from '../../../test/support/isolated-node.ts';
import type { HearsayConfig } from '../contract/config.ts';

const CALM = {
  probeIntervalMs: 1_000_000,
  reconnectIntervalMs: 86_400_000,
  exchangeIntervalMs: 86_400_000,
} as const;

/** A node among `others`, with an empty queue. */
function calm(others: number, config: Partial<HearsayConfig> = {}): IsolatedNode {
  const names = Array.from({ length: others }, (_, i) => `n${i}`);
  const world = new IsolatedNode({ ...CALM, ...config }).startAmong(...names);
  world.run(1000);
  world.clearEffects();
  return world;
}

test('a new update leaves at once, in gossip rounds to three members each', () => {
  const world = calm(9);
  const beginMs = world.elapsedMs;
  world.gossip('n0', world.update('n1', 'alive', { incarnation: 1 }));
  world.run(1000);
  const sent = world.sentOf('gossip').map(({ atMs, to }) => ({ atMs: atMs - beginMs, to }));
  expect(sent[0]!.atMs).toBeLessThanOrEqual(20);
  expect(new Set(sent.slice(0, 3).map(({ to }) => to)).size).toBe(3);
  expect(sent[3]!.atMs - sent[0]!.atMs).toBeCloseTo(200, 6);
});

// λ · ⌈log10(N + 1)⌉ for N live members, including this node.
test.each([
  [4, 4],
  [9, 4],
  [10, 8],
  [99, 8],
  [100, 12],
])('with %d live members, each update is sent %d times', (live, times) => {
  const world = calm(live - 1, { gossipFanout: 1 });
  world.gossip('n0', world.update('n1', 'alive', { incarnation: 1 }));
  world.run(60_000);
  expect(world.updatesSent('n1')).toHaveLength(times);
});

// The last round may exceed the limit.
test.each([
  [0, 16],
  [200, 32],
])('among %d members that time out, a crash is sent %d times', (suspects, times) => {
  const world = calm(2000);
  for (let i = 0; i < suspects; i++) world.gossip('n0', world.suspicion(`n${100 + i}`, ['n0']));
  world.gossip('n0', { ...world.suspicion('n1', ['n0:refused']), status: 'dead' });
  world.run(60_000);
  expect([0, 1, 2]).toContain(world.updatesSent('n1').length - times);
});

test('the gossip timer stops while the queue is empty', () => {
  const world = calm(9);
  world.run(600_000);
  expect(timersSet(world, 'Gossip')).toEqual([]);
  const before = world.node.gossipRounds;
  world.gossip('n0', world.update('n1', 'alive', { incarnation: 1 }));
  world.run(60_000);
  expect(world.node.gossipRounds - before).toBe(3); // Eight members: 3 + 3 + 3.
  world.clearEffects();
  world.run(60_000);
  expect([world.sent.length, timersSet(world, 'Gossip').length]).toEqual([0, 0]);
});

test('gossip rounds are at least one interval apart', () => {
  const world = calm(9);
  for (let i = 1; i < 50; i++) {
    world.gossip('n0', world.update(`n${i % 9}`, 'alive', { incarnation: i }));
    world.run(37);
  }
  const rounds = [...new Set(world.sentOf('gossip').map(({ atMs }) => atMs))];
  expect(rounds.length).toBeGreaterThan(5);
  rounds.slice(1).forEach((atMs, i) => {
    expect(atMs - rounds[i]!).toBeGreaterThanOrEqual(199.999);
  });
});

test('updates that arrive together leave in one packet, the same for all receivers', () => {
  const world = calm(9);
  for (let i = 0; i < 5; i++)
    world.gossip('n0', world.update(`n${i}`, 'alive', { incarnation: 1 }));
  world.run(30);
  const packets = world.sentOf('gossip').map(({ message }) => message);
  expect(packets).toHaveLength(3);
  expect(new Set(packets).size).toBe(1);
  expect(packets[0]!.updates).toHaveLength(5);
});

test('a newer update about a member replaces the queued one', () => {
  const world = calm(9);
  world.gossip('n0', world.suspicion('n1', ['n0']));
  world.gossip('n0', world.update('n1', 'alive', { incarnation: 1 }));
  world.run(5000);
  expect(new Set(world.updatesSent('n1').map(({ status }) => status))).toEqual(new Set(['alive']));
});

test('updates are piggybacked on pings, acks and ping requests', () => {
  const world = calm(9, { probeIntervalMs: 1000 });
  world.gossip('n0', world.update('n1', 'alive', { incarnation: 1 }));
  world.receive('n2', { type: 'ping', seq: 1, updates: [] });
  expect(world.sentOf('ack', 'n2')[0]?.message.updates).toMatchObject([{ info: { name: 'n1' } }]);
});

test('members that are dead or have left get no gossip', () => {
  const world = calm(3);
  world.gossip('n0', world.update('n1', 'dead'), world.update('n2', 'left'));
  world.run(5000);
  expect(new Set(world.sentOf('gossip').map(({ to }) => to))).toEqual(new Set([world.route('n0')]));
});

test('without live members, the queue still empties', () => {
  const world = calm(1);
  world.gossip('n0', world.update('n0', 'left'));
  world.run(10_000);
  expect(world.sentOf('gossip')).toEqual([]);
  world.clearEffects();
  world.run(10_000);
  expect(timersSet(world, 'Gossip')).toEqual([]);
});

test('a thousand deaths at once leave in packets that fit', () => {
  const names = Array.from({ length: 1000 }, (_, i) => `m${i}`);
  const world = calm(20);
  // Push-pull brings most new members, but gossip all deaths.
  for (const name of names) world.gossip('n0', world.update(name));
  world.run(120_000);
  expect(namesSent(world).size).toBeLessThan(500);
  world.clearEffects();
  for (const name of names) world.gossip('n0', world.update(name, 'dead'));
  world.run(120_000);
  expect(namesSent(world).size).toBe(1000);
});

function namesSent(world: IsolatedNode): Set<string> {
  return new Set(
    world.sentOf('gossip').flatMap(({ message }) => message.updates.map((one) => one.info.name)),
  );
}
