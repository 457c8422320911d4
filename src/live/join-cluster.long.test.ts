import { expect, test } from 'vitest';
import { joinForTest, names, untilKnown } from '../../test/live/join-for-test.ts';
import { withCode } from '../../test/support/with-code.ts';
import type { JoinClusterOptions } from '../cluster/options/join-cluster-options.ts';

const bind = '127.0.0.1:0';
const join = async (options: JoinClusterOptions) => joinForTest({ bind, ...options });

test('joining again after leaving starts a new instance at the same address', async () => {
  const a = await join({ name: 'a' });
  const b = await join({ name: 'b', seeds: [a.self.address] });
  await untilKnown(a, ['a', 'b']);
  const { address, nodeId } = b.self;
  const events = a.events();
  await b.leave();
  await expect(b.closed).resolves.toEqual({ reason: 'left' });
  await untilKnown(a, ['a']);
  expect(a.members.get('b')?.status).toBe('left');
  expect(names(b.members)).toContain('a');
  expect(() => b.setTags({})).toThrow(withCode('NOT_RUNNING'));
  await b.join();
  await untilKnown(a, ['a', 'b']);
  expect(b.self.address).toBe(address);
  expect(b.self.nodeId).not.toBe(nodeId);
  const types: string[] = [];
  for await (const event of events) {
    types.push(event.type);
    if (event.type === 'member-rejoined') break;
  }
  expect(types).toContain('member-left');
});

test('a seed can be a host name', async () => {
  const a = await join({ name: 'a' });
  const port = a.self.address.split(':')[1];
  const b = await join({ name: 'b', seeds: [`localhost:${port}`] });
  await untilKnown(b, ['a', 'b']);
  expect(b.members.get('a')?.address).toBe(a.self.address);
});

test('the name of a live member is taken', async () => {
  const a = await join({ name: 'a' });
  const seeds = [a.self.address];
  const b = await join({ name: 'b', seeds });
  await untilKnown(a, ['a', 'b']);
  await expect(join({ name: 'b', seeds })).rejects.toMatchObject({ code: 'NAME_TAKEN' });
  await expect(join({ name: 'a', seeds: [b.self.address] })).rejects.toMatchObject({
    code: 'NAME_TAKEN',
  });
  expect(b.phase).toBe('running');
});

test('events are written to the logger', async () => {
  const lines: string[] = [];
  const note = (text: string): void => {
    lines.push(text);
  };
  const logger = { debug: note, info: note, warn: note, error: note };
  const a = await join({ name: 'a', logger });
  const b = await join({ name: 'b', seeds: [a.self.address] });
  await untilKnown(a, ['a', 'b']);
  const member = `member b (instance ${b.self.nodeId.slice(0, 8)})`;
  await b.leave();
  await untilKnown(a, ['a']);
  expect(lines).toEqual([
    'joined the cluster, live members: 1',
    `${member} joined at ${b.self.address}`,
    `${member} left`,
    'this node knows of no other live members',
  ]);
});
