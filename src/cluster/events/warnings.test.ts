import { expect, onTestFinished, test, vi } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { EventRouter, type NodeEvent } from '../../membership/api/node-handle.ts';
import { EventLog } from './event-log.ts';
import type { ClusterEvent } from './events.ts';
import { withoutErrors } from './logger.ts';
import { Warnings } from './warnings.ts';

const UDP = { type: 'packets-blocked', address: '10.0.0.2:7946' } as const;

function setUp({ hasLogger = true, expectsOthers = true } = {}) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [warned, told]: [string[], string[]] = [[], []];
  const warn = (text: string): void => void warned.push(text);
  const now = (): number => vi.getMockedSystemTime()!.getTime();
  const after = (delayMs: number, run: () => void) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  };
  const logger = withoutErrors({ ...SILENT, warn, info: (text) => void told.push(text) });
  const warnings = new Warnings({ after, now, warn }, hasLogger ? logger : undefined);
  const events = new EventRouter<NodeEvent>();
  warnings.listenTo(events);
  const local = { name: 'a', now, hasZones: () => false, expectsOthers: () => expectsOthers };
  const log = new EventLog(hasLogger ? logger : withoutErrors(SILENT), warnings, local);
  const pause = (forMs: number): void => events.dispatch({ type: 'loop-blocked', forMs });
  /** Lets the process lose half of its time, and calls `each` after each pause. */
  const starve = (forMs: number, each = (): void => {}): void => {
    for (let ms = 0; ms < forMs; ms += 3000) {
      pause(1500);
      each();
      vi.advanceTimersByTime(3000);
    }
  };
  return { events, log, pause, starve, told, warned, warnings };
}

test.for([true, false])(
  'a late process blames only itself, once a minute (logger: %s)',
  (hasLogger) => {
    const { events, starve, told, warned, warnings } = setUp({ hasLogger });
    starve(150_000, () => warnings.showTimeout('check the pool'));
    const expected = [
      /blocked for 1\.5 s:/,
      /short of CPU.* across 19 pauses/,
      /short of CPU.* across 20 pauses/,
    ];
    expect(warned).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
    expect(told).toHaveLength(hasLogger ? 50 : 0);
    warnings.show('the disk is full');
    vi.advanceTimersByTime(31_000);
    warnings.showTimeout('check the pool');
    expect(warned).toEqual(expect.arrayContaining(['the disk is full', 'check the pool']));
    events.dispatch({ type: 'instance-ended' });
    expect(vi.getTimerCount()).toBe(0);
  },
);

test('without a logger, a lasting shortage is a warning, but a rare long task is not', () => {
  const { pause, starve, warned } = setUp({ hasLogger: false });
  for (let i = 0; i < 5; i++) {
    pause(20_000);
    vi.advanceTimersByTime(120_000);
  }
  expect(warned).toEqual([]);
  starve(30_000);
  expect(warned).toEqual([expect.stringContaining('short of CPU')]);
});

test('the short pauses of a start are a warning only in the place of another', () => {
  const { events, warned, warnings } = setUp();
  events.dispatch({ type: 'loop-blocked', forMs: 2600, count: 12 });
  expect(warned).toEqual([]);
  expect(warnings.levelOfTimeout()).toBe('info');
  expect(warned).toEqual([expect.stringContaining('short of CPU')]);
});

test('a blocked port is a warning if it lasts, and its end is none', () => {
  const { log, told, warned } = setUp();
  for (const forMs of [5000, 15_000]) {
    log.add({ ...UDP, blocked: true });
    vi.advanceTimersByTime(forMs);
    log.add({ ...UDP, blocked: false });
  }
  expect([warned, told]).toEqual([
    [expect.stringMatching(/^UDP.*blocked/)],
    ['UDP is working again'],
  ]);
});

test('a late process warns of a blocked port later, but does warn', () => {
  const { log, starve, warned } = setUp();
  const blames = (): string[] => warned.filter((text) => text.startsWith('UDP'));
  log.add({ ...UDP, blocked: true });
  starve(45_000);
  expect(blames()).toEqual([]);
  starve(30_000);
  expect(blames()).toHaveLength(1);
});

test.for([
  { before: 'member-failed', after: [], count: 1 },
  { before: 'member-left', after: [], count: 0 },
  { before: 'joined', after: [], count: 1 },
  { before: 'joined', after: ['member-joined'], count: 0 },
  { before: 'joined', after: [], expectsOthers: false, count: 0 },
])('isolation gives $count warnings: %j', ({ after, before, count, expectsOthers }) => {
  const { log, warned } = setUp({ expectsOthers });
  const member = { name: 'b', nodeId: 'b'.repeat(16) };
  for (const type of [before, 'isolated', ...after]) {
    log.add({ type, ...(type.startsWith('member') && { member, accusers: [] }) } as ClusterEvent);
    vi.advanceTimersByTime(10_000);
  }
  vi.advanceTimersByTime(60_000);
  expect(warned.filter((text) => text.includes('no other live'))).toHaveLength(count);
});

test('a stranger gives one warning, from whichever port, and the end of a process none', () => {
  const { log, warned } = setUp();
  for (let port = 1000; port < 1100; port++) {
    for (const [reason, ip] of [
      ['key', 2],
      ['key', 3],
      ['cut', 4],
    ] as const)
      log.add({ type: 'rejected', reason, source: `10.0.0.${ip}:${port}`, count: 1 });
    vi.advanceTimersByTime(10_000);
  }
  expect(warned).toEqual(['.2:1000', '.3:1000'].map((source) => expect.stringContaining(source)));
});

test.for([true, false])(
  'control characters become text, and a stack stays (logger: %s)',
  (hasLogger) => {
    const { warned, warnings } = setUp({ hasLogger });
    warnings.show('a\u001B[2J\nerror b\n    at f');
    expect(warned).toEqual(['a\\u{1b}[2J\\u{a}error b\n    at f']);
  },
);

test('a program without a logger is told once that a value has found no room', () => {
  const { log, warned } = setUp({ hasLogger: false });
  for (const key of ['first', 'second']) {
    log.add({ type: 'value-refused', name: undefined, key, length: 999 });
    vi.advanceTimersByTime(60_000);
  }
  expect(warned.map((text) => /key (\w+)/.exec(text)![1])).toEqual(['first']);
});
