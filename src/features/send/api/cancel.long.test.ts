import { getEventListeners } from 'node:events';
import { describe, expect, test } from 'vitest';
import { LONG, pair } from '../../../../test/calls/cancel-pair.ts';

describe("a caller's signal", () => {
  test('has one listener for 10,000 calls, and none afterwards', async () => {
    const { a, aborted, b, settle, world } = await pair();
    const stop = new AbortController();
    const { signal } = stop;
    const send = (name: string) =>
      Array.from({ length: 10_000 }, () => a.send('b', name, 0, { ...LONG, signal }));
    await settle(...send('echo'));
    expect(getEventListeners(signal, 'abort')).toHaveLength(0);
    const calls = send('wait');
    await world.run(1000);
    expect(getEventListeners(signal, 'abort')).toHaveLength(1);
    stop.abort();
    expect(new Set(await settle(...calls))).toEqual(new Set(['ABORTED']));
    await world.run(2000);
    expect([aborted.length, getEventListeners(signal, 'abort')]).toEqual([10_000, []]);
    const open = [a, b].flatMap((node) => node.counters().resources);
    expect(open.filter(({ count, what }) => what.endsWith(' messages') && count > 0)).toEqual([]);
  });
});
