import { nextEvent } from '../../../../test/systems/live/next-event.ts';
import { expect, test } from 'vitest';
import { fakeMemberlist } from '../../../../test/systems/live/fake-memberlist.ts';
import { silentAddress } from '../../../../test/support/silent-address.ts';
import { observeCluster } from '../../observe/observe-cluster.ts';

const observe = async (nodes: string[], more = {}) =>
  observeCluster({ system: 'serf', nodes, intervalMs: 100, ...more });

test('another node takes over, and what it has forgotten stays listed', async (context) => {
  const first = await fakeMemberlist({ a: 0, b: 2 });
  const states = { a: 0 };
  const second = await fakeMemberlist(states);
  const observer = await observe([first.address, second.address]);
  context.onTestFinished(() => observer.close());
  const events: string[] = [];
  observer.on('event', ({ type }) => events.push(type));
  first.server.close();
  Object.assign(states, { c: 0 });
  await nextEvent(observer, 'member-joined');
  Object.assign(states, { c: 1 });
  await nextEvent(observer, 'member-suspected');
  expect(events).toEqual(['member-joined', 'member-suspected']);
  expect(observer.members.map(({ name, status }) => `${name} ${status}`)).toEqual([
    'a alive',
    'b dead',
    'c suspect',
  ]);
});

test('a silent node is named', async () => {
  const node = await silentAddress();
  await expect(observe([node], { timeoutMs: 100 })).rejects.toMatchObject({ code: 'NO_ANSWER' });
});
