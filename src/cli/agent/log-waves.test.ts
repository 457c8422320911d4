import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import { EVENT_LEVELS } from '../../cluster/events/event-types.ts';
import type { Member } from '../../membership/api/member.ts';
import { StderrLog, type LogFormat, type LogLevel } from './stderr-log.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers().restoreAllMocks());

function setUp(level: LogLevel = 'warn', format: LogFormat = 'text') {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const log = new StderrLog(level, format);
  const members: Member[] = [];
  log.attach({ cluster: { name: 'self', members }, summary: () => 'Cause.' });
  const add = (type: ClusterEvent['type'], name: string): void =>
    log.logEvent(EVENT_LEVELS[type], name, { type, member: { name } } as ClusterEvent);
  const addMany = (count: number, gapMs = 0, type: ClusterEvent['type'] = 'member-failed') => {
    for (let i = 0; i < count; i++) {
      add(type, `m${i}`);
      vi.advanceTimersByTime(gapMs);
    }
  };
  const lines = (): string[] => {
    vi.runAllTimers();
    return write.mock.calls.map(([line]) => String(line).replace(/^\S+ /, '').trim());
  };
  return { add, addMany, lines, log, members };
}

test.for([0, 70, 2000])('failures %i ms apart give five warnings and a summary', (gapMs) => {
  const { addMany, lines } = setUp();
  addMany(25, gapMs);
  expect(lines()).toEqual([
    ...[0, 1, 2, 3, 4].map((i) => `warn m${i}`),
    'warn Cause. (20 more member-failed events not shown: m5, m6, m7, …)',
  ]);
});

test('a few or occasional failures are logged in full', () => {
  const { addMany, lines } = setUp();
  addMany(8, 7000);
  addMany(5);
  expect(lines()).toHaveLength(13);
});

test('a wave outlasts longer pauses while members are suspect', () => {
  const { addMany, lines, members } = setUp();
  members.push({ status: 'suspect' } as Member);
  addMany(8, 7000);
  expect(lines()).toHaveLength(6);
});

test('endless failures are summarized once a minute', () => {
  const { addMany, lines } = setUp();
  addMany(180, 1000);
  expect(lines().filter((line) => line.includes('55 more'))).toHaveLength(3);
});

test.for([
  ['debug', 'text'],
  ['warn', 'json'],
] as const)('a %s log in %s keeps every record', ([level, format]) => {
  const { addMany, lines } = setUp(level, format);
  addMany(300);
  expect(lines()).toHaveLength(300);
});

test('a wave hides neither other events nor those about this node', () => {
  const { add, addMany, lines } = setUp('info');
  addMany(300, 0, 'member-rejoined');
  addMany(300, 0, 'member-unsound');
  add('member-failed', 'other');
  add('member-unsound', 'self');
  expect(lines().slice(15)).toEqual([
    'warn other',
    'warn self',
    expect.stringMatching(/^info .*290 more member-rejoined/),
    expect.stringMatching(/^warn .*295 more member-unsound/),
  ]);
});

test('an agent that stops says what it omitted', () => {
  const { add, addMany, lines, log } = setUp();
  addMany(5);
  add('member-failed', 'a\nb');
  log.logEvent('info', 'stopped', { type: 'closed', reason: 'left' });
  expect(lines().slice(5)).toEqual(['warn 1 more member-failed event not shown: a\\u{a}b']);
});
