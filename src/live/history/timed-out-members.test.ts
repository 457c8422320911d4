import { expect, test } from 'vitest';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { TimedOutMembers } from './timed-out-members.ts';

/** A member list of `live` members, including the observer. */
function fleetOf(live: number) {
  const counts = { live, suspects: 0 };
  const left = new Set<string>();
  const timeouts = new TimedOutMembers({ count: () => counts, hasLeft: (name) => left.has(name) });
  const emitter =
    (type: string, change: number, fields = {}) =>
    (...names: string[]) => {
      for (const name of names) {
        counts.live += change;
        timeouts.handleEvent({ type, member: { name }, ...fields } as ClusterEvent);
      }
    };
  return {
    counts,
    left,
    timeouts,
    timeOut: emitter('member-failed', -1, { accusers: [{ met: 'silence' }] }),
    crash: emitter('member-failed', -1, { accusers: [{ met: 'refusal' }] }),
    leave: emitter('member-left', -1),
    evict: emitter('member-evicted', 0),
    join: emitter('member-joined', 1),
    rejoin: emitter('member-rejoined', 1),
  };
}

test('timeouts of half the members count, but crashes and leaves do not', () => {
  for (const [end, isLost] of [
    ['timeOut', true],
    ['crash', false],
    ['leave', false],
  ] as const) {
    const fleet = fleetOf(4);
    fleet[end]('a');
    expect(fleet.timeouts.areMajority).toBe(false);
    fleet[end]('b');
    expect([end, fleet.timeouts.areMajority]).toEqual([end, isLost]);
  }
});

test('it holds from the first death on if the others are suspected', () => {
  const { counts, timeouts, timeOut } = fleetOf(10);
  counts.suspects = 8;
  timeOut('a');
  expect(timeouts.areMajority).toBe(true);
});

test.for(['rejoin', 'evict', 'join'] as const)('it ends when the members %s', (change) => {
  const fleet = fleetOf(4);
  fleet.timeOut('a', 'b', 'c');
  fleet[change]('a', 'b', 'c');
  expect(fleet.timeouts.areMajority).toBe(false);
});

test('processes that come and go on the small side do not end it', () => {
  const { join, leave, timeouts, timeOut } = fleetOf(4);
  timeOut('a', 'b', 'c');
  for (let i = 0; i < 100; i++) {
    join(`local-${i}`);
    leave(`local-${i}`);
  }
  expect(timeouts.areMajority).toBe(true);
});

test('machines that are replaced one by one never add up to a majority', () => {
  const { join, timeouts, timeOut } = fleetOf(3);
  for (let i = 0; i < 100; i++) {
    timeOut(`spot-${i}`);
    expect(timeouts.areMajority).toBe(false);
    join(`spot-${i + 1}`);
  }
});

test('members that turn out to have left do not count', () => {
  const { left, timeouts, timeOut } = fleetOf(3);
  timeOut('a', 'b');
  left.add('a').add('b');
  expect(timeouts.areMajority).toBe(false);
});
