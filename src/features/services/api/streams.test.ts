import { EventEmitter, on } from 'node:events';
import { PassThrough } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { SILENT } from '../../../core/logger.ts';
import type { World } from '../../../entries/testing.ts';

interface Order {
  readonly count: number;
  readonly gapMs?: number;
  readonly bytes?: number;
}

/** `a` streams the numbers below `count`, and `g` reads them. */
async function counting(options: object = {}) {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const all = await worldCluster(['g', 'a', 'b'], { leaveTimeoutMs: 60_000, logger, ...options });
  const { nodes, sleep, world } = all;
  const seen = { made: 0, open: 0 };
  nodes.a.services.serve<Order>('count', async function* ({ payload, signal }) {
    seen.open++;
    try {
      for (let i = 0; i < payload.count && !signal.aborted; i++) {
        seen.made++;
        yield payload.bytes ? new Uint8Array(payload.bytes) : i;
        if (payload.gapMs) await sleep('a', payload.gapMs);
      }
    } finally {
      seen.open--;
    }
  });
  await world.run(1000);
  warnings.length = 0;
  const stream = (order: Order, own = {}) =>
    nodes.g.services.stream('count', order, { timeoutMs: 120_000, ...own });
  /** Resolves to the number of items, if they count from 0, and to how the stream ended. */
  const read = (items: AsyncIterable<unknown>, each?: (i: number) => unknown) =>
    world.until(summary(items, each));
  return { ...all, read, seen, stream, warnings };
}

async function summary(items: AsyncIterable<unknown>, each?: (i: number) => unknown) {
  let count = 0;
  try {
    for await (const item of items) {
      if (typeof item === 'number' && item !== count) return [count, 'disorder'];
      count++;
      if ((await each?.(count - 1)) === 'break') break;
    }
    return [count, 'end'];
  } catch (error) {
    const { cause, code } = error as { code: string; cause?: { code?: unknown } };
    return [count, code === 'HANDLER_FAILED' ? cause?.code : code];
  }
}

describe('items', () => {
  test.each([0, 1, 5000])('%i arrive in order, also in the own process', async (count) => {
    const { nodes, read, stream } = await counting();
    expect(await read(stream({ count }))).toEqual([count, 'end']);
    expect(await read(nodes.a.services.stream('count', { count }))).toEqual([count, 'end']);
  });

  test.each([
    [0, 1000],
    [1_000_000, 2],
  ])('with %i bytes each, a stalled reader gets at most %i made', async (bytes, madeMax) => {
    const { seen, stream, world } = await counting();
    await world.until(stream({ count: 1e9, bytes }).next());
    await world.run(10_000);
    expect(seen.made).toBeLessThanOrEqual(madeMax);
  });

  test.each([
    ['an error', () => Promise.reject(Object.assign(new Error('no'), { code: 'LIMIT' })), 'LIMIT'],
    ['a large item', () => new Uint8Array(2 ** 20 + 1), 'MESSAGE_TOO_LARGE'],
    ['a large text', () => 'é'.repeat(2 ** 19), 'MESSAGE_TOO_LARGE'],
    ["an item that isn't JSON", () => new Map(), 'VALUE_UNUSABLE'],
  ])('%s follows the items before it, and frees the slot', async (_, last, code) => {
    const { nodes, read, sleep, world } = await counting();
    nodes.a.services.serve('fail', async function* () {
      for (let i = 0; i < 700; i++) yield i;
      yield last();
    });
    await world.run(1000);
    for (const round of [1, 2])
      expect(await read(nodes.g.services.stream('fail'), () => sleep('g', round))).toEqual([
        700,
        code,
      ]);
  });

  test('all types and sizes keep their order', async () => {
    const { nodes, world } = await counting();
    const large = 'é'.repeat(2 ** 19 - 1);
    const some = [
      1,
      null,
      undefined,
      [2],
      Uint8Array.of(3),
      'ü',
      large,
      {},
      large,
      new Uint8Array(2 ** 20),
    ];
    nodes.a.services.serve('mixed', () => [...some, ...some].values());
    const collect = async () => {
      const items: unknown[] = [];
      for await (const item of nodes.g.services.stream('mixed')) items.push(item);
      return items;
    };
    expect(await world.until(collect())).toEqual([...some, ...some]);
  });

  test('the payload is read when the call is made', async () => {
    const { read, stream } = await counting();
    const order = { count: 1 };
    const items = stream(order);
    order.count = 2;
    expect(await read(items)).toEqual([1, 'end']);
  });

  test('a plain result is one item, and `send` to a generator names the fix', async () => {
    const { nodes, read, world } = await counting();
    const { services } = nodes.a;
    services.serve('list', () => [5, 6]);
    services.serve('nothing', () => {});
    services.serve('sync', function* () {
      yield* [0, 1, 2];
    });
    const streams = ['list', 'nothing', 'sync'].map((name) => services.stream(name));
    for (const [i, count] of [1, 0, 3].entries())
      expect(await read(streams[i]!)).toEqual([count, 'end']);
    await expect(world.until(services.send('sync'))).rejects.toThrow(
      withCode('HANDLER_FAILED', '`services.stream`'),
    );
    expect(() => services.stream('sync', 0, { retries: 1 } as never)).toThrow(
      withCode('BAD_OPTION'),
    );
  });
});

describe('an early end', () => {
  test('`break` stops the generator, also through a relay', async () => {
    const { nodes, read, seen, world } = await counting();
    const { services } = nodes.b;
    services.serve('relay', ({ payload, signal }) => services.stream('count', payload, { signal }));
    for (const name of ['count', 'relay']) {
      const items = nodes.g.services.stream(name, { count: 1e9 });
      expect(await read(items, (i) => i === 999 && 'break')).toEqual([1000, 'end']);
      await world.run(50);
      expect(seen.open).toBe(0);
    }
  });

  test.each([
    ['a Node.js stream', () => new PassThrough()],
    ['a web stream', () => new ReadableStream()],
    ['`events.on`', () => on(new EventEmitter(), 'item')],
  ])('%s that is idle frees its slot', async (_, source) => {
    const { nodes, read, world } = await counting();
    nodes.a.services.serve('idle', ({ payload }) => (payload ? source() : 0));
    expect(await read(nodes.g.services.stream('idle', true, { timeoutMs: 2000 }))).toEqual([
      0,
      'SEND_TIMEOUT',
    ]);
    expect(await world.until(nodes.g.services.send('idle', false))).toBe(0);
  });

  test("the reader's own leave is not blamed on the handler", async () => {
    const { nodes, read, stream, world } = await counting();
    world.at(world.elapsedMs + 500, () => void nodes.g.leave());
    expect((await read(stream({ count: 1000, gapMs: 1 })))[1]).toBe('NOT_RUNNING');
  });

  test('`return()` ends a `next()` that is waiting', async () => {
    const { stream, world } = await counting();
    const items = stream({ count: 2, gapMs: 60_000 });
    await world.until(items.next());
    const startMs = world.elapsedMs;
    const [next] = await world.until(Promise.all([items.next(), items.return!()]));
    expect([next.done, world.elapsedMs - startMs < 100]).toEqual([true, true]);
  });

  test('a signal discards unread items, and a timeout does not', async () => {
    const { read, sleep, stream } = await counting();
    const stop = new AbortController();
    const aborted = stream({ count: 20 }, { signal: stop.signal });
    expect(await read(aborted, (i) => (i === 9 ? stop.abort() : sleep('g', 10)))).toEqual([
      10,
      'ABORTED',
    ]);
    const late = stream({ count: 9, gapMs: 400 }, { timeoutMs: 1000 });
    expect(await read(late, () => sleep('g', 2000))).toEqual([3, 'SEND_TIMEOUT']);
  });

  test('stalled readers free their slot at the timeout, and rest no instance', async () => {
    const { nodes, seen, stream, world } = await counting();
    for (let i = 0; i < 5; i++) {
      await world.until(stream({ count: 1e9 }, { timeoutMs: 1000 }).next());
      await world.run(1100);
    }
    expect(seen.open).toBe(0);
    expect(await world.until(nodes.b.send('a', 'hearsay:turn', ['count', 1, 0, 0, 0]))).toBe(1);
  });

  test('a generator that returns when a leave cuts it off does not look complete', async () => {
    const { nodes, read, stream, world } = await counting({ leaveTimeoutMs: 1000 });
    world.at(world.elapsedMs + 500, () => void nodes.a.leave());
    const [, end] = await read(stream({ count: 1000, gapMs: 20 }));
    expect(end).toBe('MEMBER_UNREACHABLE');
  });

  test('a reader that crashes stops the generator', async () => {
    const { seen, stream, world } = await counting();
    await world.until(stream({ count: 1e9 }).next());
    world.crash('g');
    await world.run(3000);
    expect(seen.open).toBe(0);
  });
});

test.each<[string, (world: World) => unknown]>([
  ['the instance leaves', (world) => world.stop('a')],
  ['the instance pauses', (world) => pause(world, 'a', 2000)],
  ['the reader pauses until it is declared dead', (world) => pause(world, 'g', 40_000)],
  ['a fifth of the packets are lost', (world) => world.loss(0.2)],
  ['connections are forgotten', (world) => world.forgetFlows()],
])('a stream is complete although %s', async (_, fault) => {
  const { stream, warnings, world } = await counting();
  const reading = summary(stream({ count: 1500, gapMs: 30 }));
  await world.run(2000);
  await fault(world);
  expect(await world.until(reading)).toEqual([1500, 'end']);
  expect(warnings.filter((text) => text.includes('handler'))).toEqual([]);
});

async function pause(world: World, name: string, ms: number): Promise<void> {
  world.pause(name);
  await world.run(ms);
  world.resume(name);
}
