import { afterEach, expect, test, vi } from 'vitest';
import { logEvent } from '../../cluster/events/log-event.ts';
import { withoutErrors } from '../../cluster/events/logger.ts';
import { StderrLog } from './stderr-log.ts';

afterEach(() => void vi.restoreAllMocks());

/** Lines of a log in JSON, without their time. */
function linesOf(use: (log: StderrLog) => void): object[] {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  use(new StderrLog('debug', 'json'));
  return write.mock.calls.map(([line]) => {
    expect(line).toMatch(/^[^\n]+\n$/);
    const { time, ...entry } = JSON.parse(line as string) as { time: string };
    expect(new Date(time).toISOString()).toBe(time);
    return entry;
  });
}

test('a JSON line about an event has its details', () => {
  const member = {
    name: 'b\u009B2J',
    address: '10.0.0.2:7946',
    nodeId: '1234567890abcdef',
    status: 'dead',
    tags: {},
    quality: 'sound',
    streams: 'yes',
    start: 1,
    counter: 0,
  } as const;
  const accusers = [{ by: 'a', met: 'silence' }] as const;
  const [entry] = linesOf((log) =>
    logEvent(withoutErrors(log), {
      type: 'member-failed',
      member,
      accusers,
      own: true,
      afterMs: 4000.4,
    }),
  );
  expect(entry).toEqual({
    level: 'warn',
    message: String.raw`member b\u{9b}2J (instance 12345678) failed: no reply to a`,
    event: 'member-failed',
    member: member.name,
    address: '10.0.0.2:7946',
    accusers,
    own: true,
    afterMs: 4000,
  });
});

test('JSON lines have the keys of state and map, but not their values', () => {
  const change = { key: 'password', value: 'secret', before: 'old secret' };
  const entries = linesOf((log) => {
    logEvent(log, { type: 'state-changed', name: 'b', version: 2, ...change });
    log.warn('set `dataDir`');
  });
  expect(entries).toEqual([
    {
      level: 'debug',
      message: 'member b changed state key password',
      event: 'state-changed',
      name: 'b',
      key: 'password',
      version: 2,
    },
    { level: 'warn', message: 'set --data-dir' },
  ]);
});
