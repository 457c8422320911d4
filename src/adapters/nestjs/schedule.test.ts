import { afterEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { ClusterJob } from './decorators.ts';
import { Schedule } from './schedule.ts';

afterEach(() => void vi.useRealTimers());

function follow(cron: string, now: string, timeZone = 'UTC'): string[] {
  vi.useFakeTimers({ now: new Date(now) });
  const times: string[] = [];
  new Schedule('job', cron, timeZone).follow((due, hasMissed) => {
    times.push(due.toISOString().slice(5, 19) + (hasMissed ? ' and more' : ''));
  });
  return times;
}

test('a late timer reports the scheduled time, and a clock that steps back repeats none', () => {
  const times = follow('0/5 * * * * *', '2030-01-01T00:00:01Z');
  vi.setSystemTime(Date.now() + 3700).advanceTimersToNextTimer();
  vi.setSystemTime(Date.now() - 8000).advanceTimersByTime(10_000);
  vi.setSystemTime(Date.now() + 60_000).advanceTimersToNextTimer();
  expect(times).toEqual(['01-01T00:00:05', '01-01T00:00:10', '01-01T00:00:15 and more']);
});

test.each([
  ['2027-03-27T23:00Z', ['03-28T01:00:00']],
  ['2027-10-30T23:00Z', ['10-31T00:30:00']],
  ['2027-10-31T01:10Z', []],
])('a daily job has one time when daylight saving changes, from %s', (now, wanted) => {
  const times = follow('30 2 * * *', now, 'Europe/Berlin');
  vi.advanceTimersByTime(6 * 3_600_000);
  expect(times).toEqual(wanted);
});

test.each([
  ['a name, then', ['0 3 * * *']],
  ['61', ['a', '61 * * * *']],
  ['""', ['a', '']],
  ['does not exist', ['a', '0 0 30 2 *']],
  ['Mars', ['a', '0 3 * * *', { timeZone: 'Mars' }]],
  ['timezone', ['a', '0 3 * * *', { timezone: 'UTC' }]],
])('the decorator refuses wrong arguments: %s', (word, given) => {
  expect(() => ClusterJob(...(given as [string, string]))).toThrow(withCode('BAD_OPTION', word));
});
