import { expect, test } from 'vitest';
import type { AgentEvent, ListedMember } from '../../../entries/client.ts';
import { memberFilter, parseStatuses, type MemberFilter } from './member-filter.ts';
import { WatchedMembers } from './watched-members.ts';

function listed(name: string, more: Partial<ListedMember> = {}): ListedMember {
  return {
    name,
    address: '10.0.0.4:7946',
    nodeId: '1',
    status: 'alive',
    tags: {},
    quality: 'sound',
    streams: 'yes',
    start: 0,
    counter: 0,
    rttMs: 0.5,
    since: 1000,
    ...more,
  };
}

function watch(filter: MemberFilter, members: readonly ListedMember[]) {
  const watched = new WatchedMembers(memberFilter(filter));
  watched.replaceAll(members);
  return {
    /** Applies an event and returns the types of the changes. */
    change: (name: string, more: Partial<ListedMember>) => {
      const { rttMs: _rttMs, since: _since, ...member } = listed(name, more);
      const event = { type: 'member-left', member } as const;
      return watched.apply(event, 2000).map(({ type }) => type);
    },
    shown: () => watched.list.map(({ name, status }) => `${name} ${status}`),
    list: () => watched.list,
  };
}

test('members that fail or leave stay in the list', () => {
  const { change, list, shown } = watch({}, [
    listed('b'),
    listed('a'),
    listed('z', { status: 'dead' }),
  ]);
  expect(shown()).toEqual(['a alive', 'b alive']);
  expect(change('b', { status: 'suspect' })).toEqual(['member-suspected']);
  expect(change('b', { status: 'suspect' })).toEqual([]); // Another member suspects it.
  expect(change('b', { status: 'dead' })).toEqual(['member-failed']);
  expect(change('z', { status: 'evicted' })).toEqual([]);
  expect(shown()).toEqual(['a alive', 'b dead']);
  expect(list()[1]).toMatchObject({ rttMs: 0.5, since: 2000 });
});

test('a new instance is back, and has not refuted the suspicion of the old one', () => {
  const { change } = watch({}, [listed('a'), listed('b', { status: 'suspect' })]);
  expect(change('a', { nodeId: '2' })).toEqual(['member-rejoined']);
  expect(change('b', { nodeId: '2' })).toEqual(['member-rejoined']);
  expect(change('b', { nodeId: '2', status: 'suspect' })).toEqual(['member-suspected']);
  expect(change('b', { nodeId: '2' })).toEqual(['member-refuted']);
});

test('tags and statuses select members, and a change that ends the match is shown', () => {
  const filter = { tag: ['role=db'], status: parseStatuses('suspect,dead') };
  const tags = { role: 'db' };
  const { change, shown } = watch(filter, [listed('a', { tags }), listed('b')]);
  expect(shown()).toEqual([]);
  expect(change('a', { tags, status: 'suspect' })).toEqual(['member-suspected']);
  expect(change('b', { status: 'suspect' })).toEqual([]);
  expect(shown()).toEqual(['a suspect']);
  expect(change('a', { tags })).toEqual(['member-refuted']);
  expect(shown()).toEqual([]);
  expect(() => parseStatuses('alive,ded')).toThrow('alive, suspect, dead');
});

test('the watched agent is shown as left when it has left', () => {
  const watched = new WatchedMembers(memberFilter({}));
  const snapshot = { type: 'snapshot', info: { name: 'a' }, members: [listed('a'), listed('b')] };
  watched.apply(snapshot as unknown as AgentEvent, 1000);
  watched.apply({ type: 'closed', reason: 'left' }, 5000);
  expect(watched.list).toMatchObject([{ status: 'left', since: 5000 }, { status: 'alive' }]);
});
