import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Member } from '../../membership/api/member.ts';
import { MemberBatches, type MemberBatch } from './member-batches.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp({ runMs = 0, countMax = 65_536, bytesMax = 2 ** 20 } = {}) {
  const runs: MemberBatch[] = [];
  const live: Member[] = [];
  const drops: boolean[] = [];
  const batches = new MemberBatches({
    limits: { countMax, bytesMax },
    liveMembers: () => live,
    onDropped: (isFirst) => drops.push(isFirst),
    async run(batch) {
      runs.push(batch);
      await new Promise((resolve) => setTimeout(resolve, runMs));
    },
  });
  const add = async (count: number, gapMs = 0, type = 'member-failed'): Promise<void> => {
    for (let i = 0; i < count; i++) {
      batches.add(type, `${i}`);
      if (gapMs > 0) await vi.advanceTimersByTimeAsync(gapMs);
    }
  };
  const alerts = (): number[] => runs.map(({ failures }) => failures).filter(Boolean);
  return { add, alerts, batches, drops, live, runs };
}

test('10,000 events at once are one batch, in order', async () => {
  const { add, runs } = setUp();
  await add(10_000);
  await vi.runAllTimersAsync();
  const lines = Array.from({ length: 10_000 }, (_, i) => `${i}`);
  expect(runs).toMatchObject([{ lines, failures: 10_000, dropped: 0 }]);
});

test('failures that trickle in are delivered every 5 s, and alert once', async () => {
  const { add, alerts, live, runs } = setUp();
  live.push({ status: 'suspect' } as Member);
  await add(20, 1000);
  expect(runs.map(({ lines }) => lines.length)).toEqual([5, 5, 5, 5]);
  await vi.runAllTimersAsync();
  expect(alerts()).toEqual([20]);
});

test('crashes in quick succession alert at the start and the end of each wave', async () => {
  const { add, alerts } = setUp();
  await add(20, 1000);
  await vi.runAllTimersAsync();
  await add(1, 500);
  expect(alerts()).toEqual([1, 19, 1]);
});

test('endless failures alert once a minute', async () => {
  const { add, alerts } = setUp();
  await add(600, 200);
  expect(alerts()).toEqual([300, 300]);
});

test('a deploy neither alerts nor holds back an alert', async () => {
  const { add, alerts } = setUp();
  await add(1);
  await add(50, 200, 'member-left');
  expect(alerts()).toEqual([1]);
});

test.for([{ countMax: 3 }, { bytesMax: 3 }])(
  'one batch of %o waits for a slow run',
  async (max) => {
    const { add, drops, runs } = setUp({ runMs: 60_000, ...max });
    await add(1, 1000);
    await add(5, 7000);
    expect(runs).toHaveLength(1);
    await vi.runAllTimersAsync();
    expect(runs.slice(1)).toMatchObject([{ lines: ['0', '1', '2'], dropped: 2, failures: 5 }]);
    expect(drops).toEqual([true, false]);
  },
);

test('a discarded batch never runs', async () => {
  const { add, batches, runs } = setUp({ runMs: 60_000 });
  await add(2, 1000);
  await add(1);
  expect(batches.discard()).toMatchObject({ lines: ['1', '0'], failures: 2 });
  await vi.runAllTimersAsync();
  expect(runs).toHaveLength(1);
});
