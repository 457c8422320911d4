import { describe, expect, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { SILENT } from '../../../core/logger.ts';
import { fleet, tally } from '../../../../test/services/call-fleet.ts';

describe('the order of calls', () => {
  test('under ten times the load, the instances still finish their calls', async () => {
    const { nodes, send, settle, starts, world } = await fleet(['a', 'b']);
    const calls: Promise<unknown>[] = [];
    const bytesBefore = world.counts.counters.bytes;
    for (let i = 0; i < 1200; i++) {
      calls.push(send(1000, {}).catch(({ code }) => code));
      await world.run(50);
    }
    const { QUEUE_FULL: refused = 0, SEND_TIMEOUT: wasted = 0 } = tally(await settle(...calls));
    expect(starts.length).toBeGreaterThan(125);
    expect([refused, wasted <= 4]).toEqual([1200 - starts.length, true]);
    expect(world.counts.counters.bytes - bytesBefore).toBeLessThan(200 * 1200);
    void nodes.h.send('a', 'work', 5000).catch(() => {});
    void nodes.h.send('b', 'work', 5000).catch(() => {});
    await world.run(100);
    await expect(world.until(send(0, { timeoutMs: 500 }))).rejects.toThrow(
      withCode('QUEUE_FULL', '(2 busy)'),
    );
  });
});

describe('faults', () => {
  test('after a long run of bad input, all instances work again', async () => {
    const { many, send, settle, timed, world } = await fleet(['a', 'b', 'c', 'd']);
    for (let i = 0; i < 200; i++) {
      await settle(...many(4, -1));
      await world.run(200);
    }
    await settle(send(0));
    expect((await timed(...many(8, 1000))).ms).toBeLessThan(2500);
  });

  test('many lost instances delay a call by about a second', async () => {
    const names = Array.from({ length: 16 }, (_, i) => `w${i}`);
    const { send, timed, world } = await fleet(names);
    for (const name of names.slice(2)) world.powerOff(name);
    expect((await timed(send(0))).ms).toBeLessThan(1100);
  });

  test('handlers that reject a third of their input keep their capacity', async () => {
    const { send, timed } = await fleet(['a', 'b']);
    const isBad = (i: number): boolean => (i * i * 7 + i * 13) % 31 < 10;
    const { ms } = await timed(...Array.from({ length: 1500 }, (_, i) => send(isBad(i) ? -1 : 40)));
    expect(ms).toBeLessThan(1.3 * 500 * 40);
  });
});

test.each([
  [12, 1],
  [4, 0],
])(
  '%i members that report their load 20 times a second warn %i times',
  async (size, count) => {
    const warn = vi.fn<(text: string) => void>();
    const names = Array.from({ length: size }, (_, i) => `m${i}`);
    const { nodes, world } = await worldCluster(names, { logger: { ...SILENT, warn } });
    const offers = names.map((name) => nodes[name]!.services.offer('web', { port: 80 }));
    warn.mockClear();
    for (let i = 1; i < 440; i++) {
      for (const offer of offers) offer.setLoad(i);
      await world.run(50);
    }
    expect(warn.mock.calls.filter(([text]) => text.includes('flooding'))).toHaveLength(
      size * count,
    );
  },
  30_000,
);
