import { expect, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { MemberHistory } from './member-history.ts';

/** Cluster with events and times from the test. */
function createHistory(more: object = {}) {
  const listeners = new Map<string, (event: ClusterEvent) => void>();
  const clock = { ms: 1000 };
  const cluster = {
    on: (type: string, listener: (event: ClusterEvent) => void) => listeners.set(type, listener),
    self: { name: 'me', nodeId: 'm1', address: '10.0.0.1:1' },
    health: 2,
    load: { suspicions: 3 },
    members: { size: 9 },
    ...more,
  };
  const history = new MemberHistory(cluster as unknown as Cluster, () => clock.ms);
  const emit = (event: object): void => {
    clock.ms += 10;
    listeners.get((event as ClusterEvent).type)?.(event as ClusterEvent);
  };
  return { history, emit };
}

const member = (name: string, nodeId = 'x1', status = 'alive') => {
  return { name, nodeId, status, address: '10.0.0.2:1', tags: {} };
};

test('each event is recorded with its time, instance and reason', () => {
  const { history, emit } = createHistory();
  const accusers = [{ by: 'a', met: 'silence' }];
  const suspicion = { accuser: 'a', accusers, path: undefined, again: false };
  emit({ type: 'member-joined', member: member('x') });
  emit({ type: 'member-suspected', member: member('x'), ...suspicion });
  emit({ type: 'member-suspected', member: member('x'), ...suspicion, again: true });
  emit({ type: 'member-failed', member: member('x'), accusers, own: true, afterMs: 20 });
  const before = member('x', 'x1', 'dead');
  emit({ type: 'member-rejoined', member: member('x', 'x2'), before, why: 'restarted' });
  emit({ type: 'member-updated', member: member('x', 'x2'), before, changed: ['tags'] });
  expect(history.entriesOf('x')).toEqual([
    { at: 1010, life: 'x1', type: 'joined', address: '10.0.0.2:1' },
    { at: 1020, life: 'x1', type: 'suspected', ...suspicion, suspects: 3, members: 9, health: 2 },
    {
      at: 1030,
      life: 'x1',
      type: 'suspected',
      ...suspicion,
      again: true,
      suspects: 3,
      members: 9,
      health: 2,
    },
    { at: 1040, life: 'x1', type: 'failed', accusers, own: true, afterMs: 20 },
    {
      at: 1050,
      life: 'x2',
      type: 'rejoined',
      address: '10.0.0.2:1',
      why: 'restarted',
      before: { status: 'dead', life: 'x1' },
    },
    { at: 1060, life: 'x2', type: 'updated', changed: ['tags'], address: '10.0.0.2:1' },
  ]);
  expect(history.since('x')).toBe(1050); // The time when it became alive.
  expect(history.entriesOf('y')).toEqual([]);
  expect(history.since('y')).toBeUndefined();
});

test('the status changes with the first accuser of a suspicion', () => {
  const { history, emit } = createHistory();
  const suspicion = { type: 'member-suspected', member: member('x'), accuser: 'a', accusers: [] };
  emit({ ...suspicion, again: false });
  emit({ ...suspicion, again: true });
  expect(history.since('x')).toBe(1010);
});

test('a failure is marked if the member has sent packets with another key', () => {
  const { history, emit } = createHistory();
  const failure = { type: 'member-failed', member: member('x'), accusers: [], own: true };
  emit({ type: 'rejected', reason: 'replay', source: '10.0.0.2:1', count: 1 });
  emit(failure);
  emit({ type: 'rejected', reason: 'key', source: '10.0.0.2:1', count: 1 });
  emit(failure);
  const marks = history.entriesOf('x').map((entry) => 'otherKey' in entry);
  expect(marks).toEqual([false, true]);
});

test('suspicions of this node are in its own history', () => {
  const { history, emit } = createHistory();
  emit({ type: 'joined', members: 4 });
  emit({ type: 'accused', status: 'suspect', accusers: [], health: 1 });
  expect(history.entriesOf('me').map(({ type }) => type)).toEqual(['joined', 'accused']);
  expect(history.since('me')).toBe(1010);
});

test('the history is limited for each member and in total', () => {
  const { history, emit } = createHistory();
  emit({ type: 'member-joined', member: member('lives') });
  for (let i = 0; i < 200; i++) emit({ type: 'member-left', member: member('x') });
  expect(history.entriesOf('x')).toHaveLength(64);
  for (let i = 0; i < 20_000; i++) emit({ type: 'member-left', member: member(`n${i}`) });
  expect(history.size).toBe(16_384);
  expect(history.entriesOf('lives')).toHaveLength(1);
  expect(history.entriesOf('x')).toEqual([]);
  expect(history.entriesOf('n19999')).toHaveLength(1);
});

test('the latest entries of all members are in order', () => {
  const { history, emit } = createHistory();
  for (const name of ['x', 'y', 'z']) emit({ type: 'member-joined', member: member(name) });
  emit({ type: 'member-left', member: member('x') });
  expect(history.latest(3)).toMatchObject([
    { name: 'y', type: 'joined' },
    { name: 'z', type: 'joined' },
    { name: 'x', type: 'left' },
  ]);
});

test('a suspicion counts the other suspects that refuse connections', () => {
  const { history, emit } = createHistory();
  const suspect = (name: string, met: string) => {
    emit({ type: 'member-suspected', member: member(name), accusers: [{ by: 'a', met }] });
    return history.entriesOf(name).at(-1);
  };
  expect(suspect('x', 'refused')).not.toHaveProperty('refusing');
  expect(suspect('y', 'silence')).toHaveProperty('refusing', 1);
  emit({ type: 'member-failed', member: member('x') });
  expect(suspect('z', 'silence')).not.toHaveProperty('refusing');
});

test('the status `left` of this node does not count from its join', () => {
  const { history, emit } = createHistory({
    name: 'me',
    members: new Map([['me', member('me', 'm1', 'left')]]),
  });
  emit({ type: 'joined' });
  emit({ type: 'member-joined', member: member('x') });
  expect(history.since('me')).toBe(1020);
});

test('a status can be moved back in time, but not forward', () => {
  const { history, emit } = createHistory();
  emit({ type: 'joined' });
  for (const ageMs of [500, 100, -100]) history.backdate('me', 'since', ageMs);
  expect(history.since('me')).toBe(510);
});

test('an age needs the present status, and an older member counts from its start', () => {
  const members = new Map([1, 3].map((start) => [`n${start}`, { ...member(`n${start}`), start }]));
  const { history, emit } = createHistory({ members, self: { name: 'me', start: 2 } });
  for (const each of members.values()) emit({ type: 'member-joined', member: each });
  emit({ type: 'joined' });
  expect(history.ageOf('n1', 'alive', 'since')).toBe(1029);
  expect(history.ageOf('n3', 'alive', 'since')).toBe(10);
  expect(history.ageOf('n3', 'suspect', 'since')).toBe(0);
});

test('adopted entries replace the earlier ones, and later ones follow', () => {
  const { history, emit } = createHistory();
  emit({ type: 'member-joined', member: member('x') });
  history.adopt([{ name: 'y', type: 'left', at: 5, life: 'y1' }]);
  emit({ type: 'member-left', member: member('x') });
  expect(history.latest(9).map(({ name, type }) => `${name} ${type}`)).toEqual([
    'y left',
    'x left',
  ]);
});

test.each([1000, 20_000])('a full history of %i members keeps the newest crash', (size) => {
  const { history, emit } = createHistory();
  const restart = (name: string) => {
    emit({ type: 'member-left', member: member(name) });
    emit({ type: 'member-rejoined', member: member(name), before: member(name, 'x0', 'left') });
  };
  for (let i = 0; i < 20_000; i++) restart(`n${i % size}`);
  emit({ type: 'member-failed', member: member('n999'), accusers: [] });
  for (let i = 0; i < 500; i++) restart(`n${i}`);
  expect(history.size).toBe(16_384);
  expect(history.entriesOf('n999').at(-1)?.type).toBe('failed');
});

test('failures include restarts of suspects, and outlast other events', () => {
  const { history, emit } = createHistory();
  emit({ type: 'member-failed', member: member('x'), accusers: [{ by: 'a', met: 'silence' }] });
  for (const status of ['dead', 'suspect', 'left']) {
    emit({ type: 'member-rejoined', member: member('x', 'x2'), before: member('x', 'x1', status) });
  }
  for (let i = 0; i < 100; i++) emit({ type: 'member-updated', member: member('x'), changed: [] });
  expect(history.failures.byMember.get('x')).toMatchObject([
    { at: 1010, isTimeout: true },
    { at: 1030, isTimeout: false },
  ]);
});
