import { nextEvent } from '../../../../test/systems/live/next-event.ts';
import { expect, test } from 'vitest';
import { FakeNode, observe, B } from '../../../../test/systems/live/cassandra-mock.ts';

test('members are listed, and their changes followed', async () => {
  const node = await FakeNode.start();
  const observer = await observe(node);
  expect(observer.members).toMatchObject([{ name: node.address, status: 'alive' }]);

  node.others = { [B]: { hostId: 'b', dc: 'dc1', rack: 'r1', statusWithPort: 'NORMAL,-12' } };
  const joined = await nextEvent(observer, 'member-joined');
  const tags = { dc: 'dc1', rack: 'r1', state: 'NORMAL' };
  const member = { name: 'b', address: B, status: 'alive', tags };
  expect(joined).toEqual({ type: 'member-joined', member });

  node.others = { [B]: { hostId: 'b', statusWithPort: 'shutdown,true' } };
  await nextEvent(observer, 'member-left');
  node.others = { [B]: { hostId: 'b', statusWithPort: 'removed,b,1800000000' } };
  await nextEvent(observer, 'member-removed');
});

test.each(['removing,b', 'hibernate,true'])('a node in the state %s is dead', async (state) => {
  const node = await FakeNode.start();
  node.others = { [B]: { hostId: 'b', statusWithPort: state } };
  const { members } = await observe(node);
  expect(members.find(({ name }) => name === 'b')?.status).toBe('dead');
});
