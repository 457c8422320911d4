import { expect, test } from 'vitest';
import { report } from '../../../../test/membership/discovery.ts';
import { IsolatedNode } from '../../../../test/support/isolated-node.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { MEETING_MS, SilentPublishers } from './silent-publishers.ts';

function setUp() {
  const world = new IsolatedNode().startAmong('b');
  const { view } = world.node as unknown as { view: FeatureView };
  return { world, silent: new SilentPublishers(view) };
}

test('a process that is missing at the join may have old events', () => {
  const { world, silent } = setUp();
  const { nodeId } = world.info('x');
  report(world, { entries: [{ address: world.address('x'), nodeId, isEarlier: true }] });
  silent.start(world.env.now, world.env.random);
  expect(silent.has(nodeId)).toBe(true);
});

test.for([
  { afterMs: 0, isSilent: true },
  { afterMs: MEETING_MS, isSilent: false },
])('a member that appears $afterMs ms after the join may have old events: $isSilent', (row) => {
  const { world, silent } = setUp();
  silent.start(world.env.now, world.env.random);
  world.gossip('b', world.update('x', 'left'));
  const member = world.node.member('x')!;
  silent.handleMemberChange(world.env.now + row.afterMs, undefined, member);
  expect(silent.has(member.nodeId)).toBe(row.isSilent);
});

test.for([
  { size: 32, asked: 31 },
  { size: 33, asked: 8 },
])('a listener asks $asked members while the cluster grows to $size', ({ asked, size }) => {
  const names = Array.from({ length: size - 1 }, (_, i) => `m${i}`);
  const world = new IsolatedNode().startAmong(...names.slice(0, 12));
  world.command(({ topics }, env) => {
    topics.emitPacks();
    topics.start(env);
  });
  for (const name of names.slice(12)) {
    world.run(20);
    world.gossip('m0', world.update(name));
  }
  world.stall(2000); // An overloaded process can't tell if the list has stopped growing.
  world.run(100);
  expect(world.sentOf('topic-doubt')).toHaveLength(8);
  world.run(1100);
  expect(new Set(world.sentOf('topic-doubt').map(({ to }) => to)).size).toBe(asked);
});
