/** A member is outdated if it announces a lower level than the last release has. */
import { expect, test } from 'vitest';
import { STALL_MS } from '../../features/channel/way.ts';
import { ANNOUNCEMENT_SEQ, encodeAnnouncement } from '../wire/announcement.ts';
import {
  lastPage,
  newcomer,
  READY,
  SYNCING,
  welcome,
} from '../../../test/membership/joining-node.ts';
import { IsolatedNode } from '../../../test/support/isolated-node.ts';

const OUTDATED = { ...READY, level: 3 };
const UNANNOUNCED = { ...READY, level: 0 };

const outdatedAt = (world: IsolatedNode): string[] => [
  ...new Set(world.eventsOf('member-outdated').map(({ name }) => name)),
];

test('a seed names a newcomer that announces nothing', () => {
  const world = new IsolatedNode({}).startAmong('b');
  world.receive('old', { type: 'join', info: world.info('old'), announcement: UNANNOUNCED });
  world.receive('new', { type: 'join', info: world.info('new'), announcement: SYNCING });
  expect(outdatedAt(world)).toEqual(['old']);
});

test('a seed names a newcomer at a lower level', () => {
  const world = new IsolatedNode({}).startAmong('b');
  const announcement = { ...SYNCING, level: 3 };
  world.receive('old', { type: 'join', info: world.info('old'), announcement });
  expect(outdatedAt(world)).toEqual(['old']);
});

test.for([
  { announcement: UNANNOUNCED, named: ['s1'] },
  { announcement: OUTDATED, named: ['s1'] },
  { announcement: READY, named: [] },
])('a newcomer whose seed announces $announcement names $named', ({ announcement, named }) => {
  const world = newcomer();
  world.receive('s1', welcome(world, announcement));
  lastPage(world, 's1', 'unannounced');
  expect(outdatedAt(world)).toEqual(named);
});

test('a newcomer names an outdated seed that was not the first to accept it', () => {
  const world = newcomer();
  world.receive('s1', welcome(world, READY));
  world.receive('s2', welcome(world, OUTDATED));
  lastPage(world, 's1');
  lastPage(world, 's2');
  expect(outdatedAt(world)).toEqual(['s2']);
});

test.for([
  { level: 2, named: ['b'] },
  { level: 3, named: ['b'] },
  { level: 4, named: [] },
  { level: 200, named: [] },
])('acks that announce level $level name $named', ({ level, named }) => {
  const world = new IsolatedNode({}).startAmong('b');
  for (const announcement of [SYNCING, READY]) {
    const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement({ ...announcement, level });
    world.receive('b', { type: 'ack', seq, updates: [] });
  }
  expect(outdatedAt(world)).toEqual(named);
});

test('messages that need no announcement do not mark their sender as outdated', () => {
  const world = new IsolatedNode({}).startAmong('b');
  world.receive('b', welcome(world)); // A time correction.
  lastPage(world, 'b');
  expect(outdatedAt(world)).toEqual([]);
});

test('a member that has announced nothing is asked once its channel has stalled', () => {
  const world = new IsolatedNode({ probeIntervalMs: 60_000 }).startAmong('b');
  const request = { id: 1, to: 'b', name: 'n', payload: new Uint8Array(), timeoutMs: 60_000 };
  world.command((node, env) => node.direct.send(env, request));
  const questions = (): number =>
    world.sentOf('ack', 'b').filter(({ message }) => message.seq >= ANNOUNCEMENT_SEQ).length;
  world.run(STALL_MS - 100);
  expect(questions()).toBe(0);
  world.run(1500);
  const asked = questions();
  expect(asked).toBeGreaterThan(0);
  const seq = ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement(OUTDATED);
  world.receive('b', { type: 'ack', seq, updates: [] });
  world.run(3000);
  expect([outdatedAt(world), questions()]).toEqual([['b'], asked]);
});

test('the sender of a message that cannot be decoded is asked, unless its level is known', () => {
  const world = new IsolatedNode({}).startAmong('b', 'c');
  world.receive('c', {
    type: 'ack',
    seq: ANNOUNCEMENT_SEQ + 2 * encodeAnnouncement(READY),
    updates: [],
  });
  world.clearEffects();
  for (const name of ['b', 'c', 'stranger'])
    world.command((node, env) => node.handleUnreadable(env, world.address(name)));
  expect([world.sentOf('ack').length, world.sentOf('ack', 'b').length]).toEqual([1, 1]);
});
