/** A node that joins with twenty seeds, s1 to s20. */
import { expect, test } from 'vitest';
import { report } from '../../../test/membership/discovery.ts';
import { admit, lastPage } from '../../../test/membership/joining-node.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const NAMES = Array.from({ length: 20 }, (_, i) => `s${i + 1}`);

function setUp(seeds = NAMES) {
  const probe = new IsolatedNode();
  const world = new IsolatedNode({ seeds: seeds.map((name) => probe.address(name)) });
  for (const name of seeds) world.address(name);
  world.start();
  const requests = () => world.sentOf('join');
  const asked = () =>
    seeds.filter((name) => requests().some(({ to }) => to === world.anyoneAt(name)));
  return { world, requests, asked };
}

test('if a ready member replies, only the seeds that it does not know are asked too', () => {
  const { world, asked } = setUp();
  const first = asked();
  expect(first).toHaveLength(3);
  const strangers = NAMES.filter((name) => !first.includes(name)).slice(0, 2);
  admit(world, first[0]);
  world.run(400); // Its list is long.
  lastPage(world, first[0], ...NAMES.filter((name) => ![first[0], ...strangers].includes(name)));
  world.run(5000);
  expect(asked().sort()).toEqual([...first, ...strangers].sort());
});

test('an unreachable seed is replaced immediately', () => {
  const { world, asked, requests } = setUp();
  world.failSend(requests()[0]!.to, requests()[0]!.token, 'refused');
  expect(asked()).toHaveLength(4);
});

test('a seed that discovery lists again is not asked again while its request is open', () => {
  const { world, requests } = setUp(['s1']);
  const seeds = [world.address('s1')];
  report(world, { addresses: [world.address('other')] });
  report(world, { addresses: seeds });
  expect(requests()).toHaveLength(2);
});

test('without a prompt reply, all seeds are asked', () => {
  const { world, asked } = setUp();
  world.run(200);
  expect(asked()).toHaveLength(3);
  world.run(100);
  expect(asked()).toEqual(NAMES);
});

test('a seed that is still syncing is not enough, even though it has accepted the node', () => {
  const { world, asked } = setUp();
  const [first] = asked();
  const announcement = { level: 3, phase: 'syncing', hasData: false } as const;
  const wallMs = Math.floor(world.env.wallMs);
  const reply = { type: 'admit', outcome: 'welcome', generation: 0, streams: 'yes' } as const;
  world.receive(first!, { ...reply, wallMs, announcement });
  lastPage(world, first, ...NAMES.filter((name) => name !== first));
  expect(asked()).toHaveLength(4);
  world.run(300);
  expect(asked()).toEqual(NAMES);
});

test('discovery does not make a member contact seeds that it already knows', () => {
  const world = new IsolatedNode().startAmong('known');
  const seeds = ['known', 'new'].map((name) => world.address(name));
  world.clearEffects();
  report(world, { addresses: seeds });
  expect(world.sentOf('sync').map(({ to }) => to)).toEqual([world.anyoneAt('new')]);
});

test('a larger cluster shares the work of contacting a stranger', () => {
  const names = Array.from({ length: 39 }, (_, i) => `m${i}`);
  const world = new IsolatedNode({ reconnectIntervalMs: 86_400_000 }).startAmong(...names);
  const stranger = world.anyoneAt('stranger');
  for (let i = 0; i < 400; i++) {
    report(world, { addresses: [world.address('stranger'), `10.5.${i >> 8}.${i & 255}:1`] });
  }
  const { length } = world.sentOf('sync').filter(({ to }) => to === stranger);
  expect([length > 20, length < 60]).toEqual([true, true]);
});
