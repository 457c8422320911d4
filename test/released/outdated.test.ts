/** Only a join or an acceptance without an announcement marks a member as older than 0.5. */
import { expect, test } from 'vitest';
import { lastPage, newcomer, READY, SYNCING, welcome } from '../membership/joining-node.ts';
import { IsolatedNode } from '../support/isolated-node.ts';

const outdatedAt = (world: IsolatedNode): string[] =>
  world.eventsOf('member-outdated').map(({ name }) => name);

test('a seed names a newcomer that announces nothing', () => {
  const world = new IsolatedNode({}).startAmong('b');
  world.receive('old', { type: 'join', info: world.info('old') });
  world.receive('new', { type: 'join', info: world.info('new'), announcement: SYNCING });
  expect(outdatedAt(world)).toEqual(['old']);
});

test.for([
  { announcement: undefined, named: ['s1'] },
  { announcement: READY, named: [] },
])('a newcomer whose seed announces $announcement names $named', ({ announcement, named }) => {
  const world = newcomer();
  world.receive('s1', welcome(world, announcement));
  lastPage(world, 's1', 'unannounced');
  expect(outdatedAt(world)).toEqual(named);
});

test('what 0.5 sends to a member of unknown level does not mark it as outdated', () => {
  const world = new IsolatedNode({}).startAmong('b');
  world.receive('b', welcome(world)); // A time correction.
  lastPage(world, 'b');
  world.receive('b', { type: 'topic-doubt', scope: 'leaving' });
  expect(outdatedAt(world)).toEqual([]);
});
