import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { DROPPED, BandwidthQueue } from './bandwidth-queue.ts';
import { BandwidthLimits } from './bandwidth-limits.ts';

test('a link keeps its bandwidth, its queue size and the order', async () => {
  const packets = fc.array(
    fc.record({ gapMs: fc.double({ min: 0, max: 50, noNaN: true }), bytes: fc.nat(1_400) }),
  );
  const bandwidth = { bitsPerSecond: 80_000, queueBytesMax: 3_000 }; // 10 B/ms, so 300 ms.
  await fc.assert(
    fc.property(packets, (sends) => {
      const link = new BandwidthQueue(bandwidth);
      let now = 1_000;
      let lastAt = 0;
      let busyMs = 0;
      let firstAt: number | undefined;
      for (const { gapMs, bytes } of sends) {
        now += gapMs;
        const waitMs = link.enqueue(now, bytes);
        if (waitMs === DROPPED) continue;
        firstAt ??= now;
        expect(waitMs).toBeLessThanOrEqual(Math.max(300, bytes / 10) + 1e-6);
        expect(now + waitMs).toBeGreaterThanOrEqual(lastAt);
        lastAt = now + waitMs;
        busyMs += bytes / 10;
        expect(lastAt - firstAt).toBeGreaterThanOrEqual(busyMs - 1e-6);
      }
    }),
  );
});

test('an idle link takes a packet that is larger than its queue', () => {
  const link = new BandwidthQueue({ bitsPerSecond: 8_000, queueBytesMax: 0 });
  expect(link.enqueue(0, 1_000)).toBe(1_000);
  expect(link.enqueue(1, 1)).toBe(DROPPED);
  expect(link.enqueue(1_000, 1)).toBe(1);
});

test('the default queue is 100 ms of traffic, at least 16 kB', () => {
  const held = (bitsPerSecond: number): number => {
    const link = new BandwidthQueue({ bitsPerSecond });
    let bytes = 0;
    while (link.enqueue(0, 100) !== DROPPED) bytes += 100;
    return bytes;
  };
  expect(held(1_000)).toBe(16_300);
  expect(held(100_000_000)).toBe(1_250_000);
});

test('the link of a place replaces the common one, and both can be removed', () => {
  const links = new BandwidthLimits<string>();
  const waits = (): (number | undefined)[] =>
    ['a', 'b'].map((place) => links.linkOf(place)?.up.enqueue(0, 1_000));
  expect([links.isOn, ...waits()]).toEqual([false, undefined, undefined]);
  links.set({ bitsPerSecond: 8_000_000 });
  links.set({ bitsPerSecond: 4_000_000 }, 'b');
  expect([links.isOn, ...waits()]).toEqual([true, 1, 2]);
  expect(waits()).toEqual([2, 4]);
  expect(links.linkOf('a')?.down.enqueue(0, 1_000)).toBe(1);
  links.set(undefined);
  expect([links.isOn, ...waits()]).toEqual([true, undefined, 6]);
  links.set(undefined, 'b');
  expect([links.isOn, ...waits()]).toEqual([false, undefined, undefined]);
});

test('an invalid bandwidth is refused and changes nothing', () => {
  const links = new BandwidthLimits<string>();
  const bad = withCode('BAD_OPTION');
  for (const bandwidth of [
    { bitsPerSecond: 0 },
    { bitsPerSecond: NaN },
    { bitsPerSecond: Infinity },
    { bitsPerSecond: 1, queueBytesMax: -1 },
  ]) {
    expect(() => links.set(bandwidth)).toThrow(bad);
    expect(links.isOn).toBe(false);
  }
});
