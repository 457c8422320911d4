import { expect, test, vi } from 'vitest';
import { Counters } from './counters.ts';
import { Timers } from './timers.ts';

/** Timers with a clock that the test advances. */
function setUp() {
  const counters = new Counters();
  const clock = { now: 1000 };
  const blocks: number[] = [];
  const onBlocked = ({ forMs }: { forMs: number }) => blocks.push(forMs);
  const timers = new Timers({ now: () => clock.now, counters, onBlocked });
  return { counters, clock, timers, blocks };
}

async function turn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

test('timers never run early, and equal ones run in the order of their creation', async () => {
  const { timers, clock } = setUp();
  const ran: number[] = [];
  await new Promise<void>((resolve) => {
    timers.after(2, () => ran.push(1));
    timers.after(1, () => ran.push(2));
    timers.after(2, () => ran.push(3));
    timers.after(9, () => ran.push(4));
    timers.after(2, resolve);
    clock.now += 3;
  });
  expect(ran).toEqual([2, 1, 3]);
  expect(timers.pending).toBe(1);
  timers.clear();
  expect(timers.pending).toBe(0);
});

test('random timers run in order', async () => {
  const { timers, clock } = setUp();
  const expected: { readonly at: number; readonly order: number }[] = [];
  const ran: typeof expected = [];
  await new Promise<void>((resolve) => {
    for (let order = 0; order < 2000; order++) {
      const at = 1 + ((order * 7919) % 101);
      const entry = { at, order };
      expected.push(entry);
      timers.after(at, () => ran.push(entry));
    }
    timers.after(102, resolve);
    clock.now += 110;
  });
  expect(ran).toEqual(expected.sort((a, b) => a.at - b.at || a.order - b.order));
});

test.for([
  { othersMs: [], atMs: 1000 },
  { othersMs: [400, 1100], atMs: 1000 },
  { othersMs: [900, 600, 1100], atMs: 900 },
])('a timer within 1000 ms runs at $atMs beside $othersMs', ({ othersMs, atMs }) => {
  vi.useFakeTimers({ now: 0 });
  const timers = new Timers({ now: Date.now, counters: new Counters() });
  const ranAtMs: number[] = [];
  for (const ms of othersMs) timers.after(ms, () => {});
  timers.within(1000, () => ranAtMs.push(Date.now()));
  vi.runAllTimers().useRealTimers();
  expect(ranAtMs).toEqual([expect.closeTo(atMs, -1)]);
});

test('a timer without a delay ends this turn, and one that it creates the next', async () => {
  const { timers } = setUp();
  const ran: string[] = [];
  timers.after(0, () => {
    ran.push('first');
    timers.after(0, () => ran.push('third'));
  });
  timers.after(0, () => ran.push('second'));
  await Promise.resolve();
  expect(ran).toEqual([]);
  await turn();
  expect(ran).toEqual(['first', 'second']);
  await turn();
  expect(ran).toEqual(['first', 'second', 'third']);
});

test('clear cancels the timers of this turn, also if one of them calls it', async () => {
  const { timers } = setUp();
  const ran: string[] = [];
  timers.after(0, () => timers.clear());
  timers.after(0, () => ran.push('cancelled'));
  await turn();
  expect([ran, timers.pending]).toEqual([[], 0]);
});

test('a late timer waits until a turn brings no input', async () => {
  const { timers, clock, counters } = setUp();
  // Each of the first five turns brings input.
  Object.defineProperty(counters, 'inputs', { get: () => Math.min(counters.turnsWaited, 5) });
  await new Promise<void>((resolve) => {
    timers.after(1, resolve);
    clock.now += 22;
  });
  expect([counters.turnsWaited, counters.timersLate]).toEqual([6, 1]);
});

test.for([
  {
    name: 'a busy process runs its timers although each turn brings input',
    datagrams: 31,
    turns: 2,
  },
  { name: 'a late timer waits while more datagrams are queued', datagrams: 32, turns: 128 },
])('$name', async ({ datagrams, turns }) => {
  const { timers, clock, counters } = setUp();
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  timers.after(1, () => {});
  clock.now += 200;
  vi.runOnlyPendingTimers().useRealTimers();
  while (timers.pending > 0) {
    clock.now += 150;
    counters.inputs += datagrams;
    counters.datagrams += datagrams;
    await turn();
  }
  expect(counters.turnsWaited).toBe(turns);
});

test('a late timer waits for at most 128 turns', async () => {
  const { timers, clock, counters } = setUp();
  Object.defineProperty(counters, 'inputs', { get: () => counters.turnsWaited });
  await new Promise<void>((resolve) => {
    timers.after(1, resolve);
    clock.now += 1000;
  });
  expect(counters.turnsWaited).toBe(128);
});

test.for([
  { name: 'before a timer', lateMs: 5000, turnsMs: [0], blocksMs: [5000] },
  { name: 'while a late timer waits', lateMs: 30, turnsMs: [5000, 0], blocksMs: [5000] },
  { name: 'in the last turn of that wait', lateMs: 30, turnsMs: [0, 5000], blocksMs: [5000] },
  { name: 'if it is one turn, not many', lateMs: 30, turnsMs: [600, 600, 600], blocksMs: [] },
  {
    name: 'if short ones fill half of 5 s',
    lateMs: 30,
    turnsMs: [900, 900, 900],
    blocksMs: [2700],
  },
])('a pause is reported $name', async ({ lateMs, turnsMs, blocksMs }) => {
  const { timers, clock, counters, blocks } = setUp();
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  timers.after(1, () => {});
  clock.now += 1 + lateMs;
  vi.runOnlyPendingTimers().useRealTimers();
  for (const [i, turnMs] of turnsMs.entries()) {
    clock.now += turnMs;
    counters.inputs = counters.datagrams = 32 * Math.min(i + 1, turnsMs.length - 1);
    await turn();
  }
  expect([blocks, timers.pending]).toEqual([blocksMs, 0]);
});

test('a timer that is on time does not wait', async () => {
  const { timers, clock, counters } = setUp();
  await new Promise<void>((resolve) => {
    timers.after(1, resolve);
    clock.now += 21;
  });
  expect([counters.turnsWaited, counters.timersLate]).toEqual([0, 0]);
});

test('delays are limited to the maximum of setTimeout', async () => {
  const { timers, clock } = setUp();
  let ran = false;
  timers.after(Number.POSITIVE_INFINITY, () => {
    ran = true;
  });
  await turn();
  expect(ran).toBe(false);
  clock.now += 2 ** 31 - 3;
  timers.after(1, () => clock.now++);
  clock.now++;
  while (timers.pending > 0) await turn();
  expect(ran).toBe(true);
});

test('skips the next timer, but no other one with that number or argument', async () => {
  const { timers, clock } = setUp();
  const ran: number[] = [];
  await new Promise<void>((resolve) => {
    for (const arg of [1, 2, 3])
      timers.after(arg, () => ran.push(arg), undefined, { timer: 7, arg });
    timers.after(4, resolve);
    timers.skip({ timer: 7, arg: 1 });
    timers.skip({ timer: 7, arg: 1 });
    timers.skip({ timer: 8, arg: 2 });
    clock.now += 5;
  });
  expect(ran).toEqual([2, 3]);
});

test('the timers that a timer creates share one call of setTimeout', async () => {
  const { timers, clock } = setUp();
  const spy = vi.spyOn(globalThis, 'setTimeout');
  await new Promise<void>((resolve) => {
    timers.after(1, () => {
      spy.mockClear();
      for (const delayMs of [3000, 2000, 1000]) timers.after(delayMs, () => {});
      resolve();
    });
    clock.now += 2;
  });
  expect(spy).toHaveBeenCalledOnce();
  spy.mockRestore();
  timers.clear();
});
