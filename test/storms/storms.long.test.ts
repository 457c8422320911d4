import { describe, expect, test } from 'vitest';
import * as measures from './measures.ts';
import { Storm, sumOfStorms } from './storm.ts';

describe.each(['crash', 'partition', 'mixed'] as const)('under faults of kind %s', (kind) => {
  test('no job runs twice, and most run', async () => {
    const { jobs, twice, skipped } = await sumOfStorms(measures.measureRunOnce, kind, 4);
    expect(twice).toBe(0);
    expect(skipped).toBeLessThan(jobs / 4);
  });

  test('messages are handled once and in order', async () => {
    const { sent, wrong, rejected } = await sumOfStorms(measures.measureSend, kind, 3);
    expect(wrong).toBe(0);
    expect(rejected).toBeLessThan(sent / 3);
  });

  test('no handler runs twice, and no call waits for a lost result', async () => {
    const { calls, rejected, silent, wrong } = await sumOfStorms(measures.measureCalls, kind, 4);
    expect({ silent, wrong }).toEqual({ silent: 0, wrong: 0 });
    expect(rejected).toBeLessThan(calls / 3);
  });

  test('a service keeps its limit, runs no call twice, and leaves none waiting', async () => {
    const { calls, rejected, stuck, wrong } = await sumOfStorms(measures.measureServices, kind, 3);
    expect({ stuck, wrong }).toEqual({ stuck: 0, wrong: 0 });
    expect(rejected).toBeLessThan(calls / 10);
  });

  test('no confirmed write is lost', async () => {
    const { writes, lost, rejected } = await sumOfStorms(measures.measureWrites, kind, 2);
    expect(lost).toBe(0);
    expect(rejected).toBeLessThan(writes / 2);
  });

  test.each([measures.measureRing, measures.measureChanges, measures.measureEverywhere])(
    'all agree at the end: %o',
    async (measure) => {
      expect((await sumOfStorms<{ wrongAtEnd: number }>(measure, kind, 3)).wrongAtEnd).toBe(0);
    },
  );
});

test.each([measures.measureRunOnce, measures.measureSend])(
  'a seed gives one run: %o',
  async (measure) => {
    const [first, second] = [new Storm('mixed', 1), new Storm('mixed', 1)];
    expect(await measure(first)).toEqual(await measure(second));
    expect(first.world.trace()).toBe(second.world.trace());
  },
);
