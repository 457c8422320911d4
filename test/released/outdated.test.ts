/** A member is outdated if it announces level 1 (0.5), or nothing in a join or an acceptance. */
import { expect, test } from 'vitest';
import { ANNOUNCEMENT_SEQ, encodeAnnouncement } from '../../src/membership/wire/announcement.ts';
import { lastPage, newcomer, READY, SYNCING, welcome } from '../membership/joining-node.ts';
import { IsolatedNode } from '../support/isolated-node.ts';

const READY_0_5 = { ...READY, level: 1 };

const outdatedAt = (world: IsolatedNode): string[] =>
  world.eventsOf('member-outdated').map(({ name }) => name);

test('a seed names a newcomer that announces nothing', () => {
  const world = new IsolatedNode({}).startAmong('b');
  world.receive('old', { type: 'join', info: world.info('old') });
  world.receive('new', { type: 'join', info: world.info('new'), announcement: SYNCING });
  expect(outdatedAt(world)).toEqual(['old']);
});

test('a seed names a newcomer running 0.5 once', () => {
  const world = new IsolatedNode({}).startAmong('b');
  const announcement = { ...SYNCING, level: 1 };
  for (let i = 0; i < 2; i++)
    world.receive('old', { type: 'join', info: world.info('old'), announcement });
  expect(outdatedAt(world)).toEqual(['old']);
});

test.for([
  { announcement: undefined, named: ['s1'] },
  { announcement: READY_0_5, named: ['s1'] },
  { announcement: READY, named: [] },
])('a newcomer whose seed announces $announcement names $named', ({ announcement, named }) => {
  const world = newcomer();
  world.receive('s1', welcome(world, announcement));
  lastPage(world, 's1', 'unannounced');
  expect(outdatedAt(world)).toEqual(named);
});

test('a newcomer names a seed running 0.5 that was not the first to accept it', () => {
  const world = newcomer();
  world.receive('s1', welcome(world, READY));
  world.receive('s2', welcome(world, READY_0_5));
  lastPage(world, 's1');
  for (let i = 0; i < 2; i++) lastPage(world, 's2');
  expect(outdatedAt(world)).toEqual(['s2']);
});

test.for([
  { level: 1, named: ['b'] },
  { level: 2, named: [] },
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
  world.receive('b', { type: 'topic-doubt', scope: 'leaving' });
  expect(outdatedAt(world)).toEqual([]);
});
