import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';
import {
  encodeAddress,
  encodeTime,
  encodeGeneration,
  loadSaved,
} from '../contract/saved-records.ts';

const CALM = { probeIntervalMs: 1_000_000, exchangeIntervalMs: 86_400_000 } as const;
const HOUR_MS = 3_600_000;
const WALL_MS = 1_700_000_000_000;
const NEIGHBOURS = ['10.0.1.1:7946', '10.0.1.2:7946'];

/** A restarted node without other members, with saved records of this age. */
function restarted(ageMs: number | undefined): IsolatedNode {
  const saved = [
    encodeGeneration(WALL_MS + 5000),
    ...NEIGHBOURS.map(encodeAddress),
    ...(ageMs === undefined ? [] : [encodeTime(WALL_MS - ageMs)]),
  ];
  const world = new IsolatedNode(CALM, { saved }).start();
  world.run(10_000);
  expect(world.eventsOf('joined')).toHaveLength(1);
  return world;
}

const known = (world: IsolatedNode) => loadSaved(world.node.snapshot());
const asked = (world: IsolatedNode) =>
  world.sentOf('sync').map(({ to }) => world.book.addressOf(to));

test('without any reply, saved addresses are tried until the tombstones expire', () => {
  for (const [ageMs, restMs] of [
    [0, 24 * HOUR_MS],
    [20 * HOUR_MS, 4 * HOUR_MS],
    [undefined, 24 * HOUR_MS],
    [-HOUR_MS, 24 * HOUR_MS], // The clock was set back: the age counts as 0.
  ] as const) {
    const world = restarted(ageMs);
    world.clearEffects();
    world.runTo(restMs - 60_000);
    expect(new Set(asked(world))).toEqual(new Set(NEIGHBOURS));
    world.runTo(restMs + 60_000);
    world.clearEffects();
    world.run(HOUR_MS);
    expect(asked(world)).toEqual([]);
  }
});

test('after a longer absence, saved addresses are tried only at the start', () => {
  const world = restarted(25 * HOUR_MS);
  expect(world.sentOf('join').length).toBe(3 * NEIGHBOURS.length);
  world.run(HOUR_MS);
  expect(asked(world)).toEqual([]);
  expect(world.node.info.generation).toBe(WALL_MS + 5001); // Above the saved one.
});

test('the time is saved at the first start, then at intervals', () => {
  const world = new IsolatedNode(CALM).start();
  expect(loadSaved(world.saved).wallMs).toBe(world.env.wallMs);
  const stamps = () => world.saved.filter((record) => (record as Uint8Array)[0] === 3).length;
  world.run(24 * HOUR_MS);
  expect(stamps()).toBeGreaterThan(20);
  expect(stamps()).toBeLessThan(26);
  world.env.wallMs -= 365 * 24 * HOUR_MS;
  world.run(71_000);
  expect(Math.abs(loadSaved(world.saved).wallMs! - world.env.wallMs)).toBeLessThan(61_000);
});

test('after a restart, the time is saved only when the node has run for 10 s', () => {
  const saved = [encodeGeneration(7), encodeTime(WALL_MS - 20 * HOUR_MS)];
  const world = new IsolatedNode(CALM, { saved }).start();
  world.run(9000);
  expect(known(world).wallMs).toBe(WALL_MS - 20 * HOUR_MS);
  world.run(2000);
  expect(loadSaved(world.saved).wallMs).toBe(WALL_MS + 10_000);
});

test('after pauses, the time is saved only when the node has run for 10 s', () => {
  const world = new IsolatedNode(CALM).start();
  for (let pause = 0; pause < 2; pause++) {
    world.stall(10 * HOUR_MS);
    world.run(9000);
    expect(known(world).wallMs).toBe(WALL_MS);
  }
  world.run(1000);
  expect(loadSaved(world.saved).wallMs).toBe(world.env.wallMs);
});

test('before the join, a snapshot repeats the loaded records', () => {
  const saved = [encodeGeneration(7), ...NEIGHBOURS.map(encodeAddress), encodeTime(WALL_MS - 5)];
  const world = new IsolatedNode(CALM, { saved });
  expect(known(world)).toEqual({ ...loadSaved(saved), addresses: [] }); // Not joined.
  world.start();
  expect(known(world)).toEqual(loadSaved(saved));
  world.run(10_000);
  expect(known(world).generation).toBe(world.node.info.generation);
  expect(known(world).addresses).toEqual(NEIGHBOURS);
});

test('a snapshot contains live and dead members, but none that left', () => {
  const world = new IsolatedNode(CALM).startAmong('b', 'c', 'd', 'e');
  world.gossip(
    'b',
    world.update('c', 'left'),
    world.update('d', 'dead'),
    world.suspicion('e', ['b']),
  );
  expect(known(world).addresses).toEqual(['d', 'b', 'e'].map((name) => world.address(name)));
  expect(known(world).generation).toBe(world.node.info.generation);
});

test('a new address of a member is saved', () => {
  const world = new IsolatedNode(CALM).startAmong('b');
  const peer = world.book.peer('10.0.9.9:1', '00000000000000bb');
  world.gossip(
    'b',
    world.update('b', 'alive', { peer, nodeId: world.book.nodeIdOf(peer), generation: WALL_MS }),
  );
  expect(loadSaved(world.saved).addresses).toEqual(['10.0.9.9:1']);
});

test('a snapshot and the log restore the same generation, time and addresses', async () => {
  const name = fc.constantFrom('b', 'c', 'd', 'e', 'f');
  const happening = fc.oneof(
    fc.tuple(
      name,
      fc.constantFrom('alive', 'suspect', 'dead', 'left', 'evicted'),
      fc.nat({ max: 3 }),
    ),
    fc.tuple(fc.constant('self'), fc.constantFrom('suspect', 'dead'), fc.nat({ max: 3 })),
    fc.tuple(fc.constant('time'), fc.constant('alive'), fc.nat({ max: 100_000 })),
  );
  await fc.assert(
    fc.property(fc.array(happening, { maxLength: 20 }), (happenings) => {
      const world = new IsolatedNode(CALM).start();
      for (const [who, status, value] of happenings) {
        if (who === 'time') world.run(value * 60);
        else if (who === 'self')
          world.gossip('b', world.updateAboutSelf(status, { incarnation: value }));
        else world.gossip('b', world.update(who, status, { incarnation: value }));
      }
      const log = loadSaved(world.saved);
      const snapshot = known(world);
      expect({ ...snapshot, addresses: [] }).toEqual({ ...log, addresses: [] });
      const live = [...world.node.allMembers()].filter(
        (one) => one.name !== 'self' && (one.status === 'alive' || one.status === 'suspect'),
      );
      for (const { address } of live) {
        expect(log.addresses).toContain(address);
        expect(snapshot.addresses).toContain(address);
      }
    }),
    {
      numRuns: 60,
      examples: [
        [
          [
            ['c', 'dead', 0],
            ['c', 'alive', 1],
          ],
        ],
      ],
    },
  );
});

test('in a large cluster, only a sample of the addresses is saved', () => {
  const world = new IsolatedNode(CALM).start();
  const names = Array.from({ length: 1000 }, (_, i) => `n${i}`);
  for (const name of names) world.gossip('n0', world.update(name));
  const { length } = world.saved;
  expect(length).toBeLessThan(64 * (1 + Math.log(1000 / 64)) * 1.5);
  expect(loadSaved(world.saved).addresses).toHaveLength(64);
  expect(known(world).addresses.length).toBeGreaterThan(32);
  expect(known(world).addresses.length).toBeLessThanOrEqual(64);
});
