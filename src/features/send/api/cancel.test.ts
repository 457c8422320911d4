import { describe, expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { LONG, pair } from '../../../../test/calls/cancel-pair.ts';

type Pair = Awaited<ReturnType<typeof pair>>;

describe("a handler's signal", () => {
  test.each<[string, (all: Pair, stop: AbortController) => unknown, string]>([
    ['cancels', (_, stop) => stop.abort(), 'the caller cancelled it'],
    ['times out', ({ world }) => world.run(60_000), 'it timed out'],
    ['leaves', ({ a }) => void a.leave(), 'the caller has left'],
    ['crashes', ({ world }) => world.crash('a'), 'the caller has crashed'],
    [
      'restarts',
      ({ world }) => (world.powerOff('a'), world.restart('a')),
      'the caller has crashed',
    ],
  ])('aborts when the caller %s', async (_, act, why) => {
    const all = await pair();
    const stop = new AbortController();
    all.a.send('b', 'wait', 1, { timeoutMs: 60_000, signal: stop.signal }).catch(() => {});
    await all.world.run(1000);
    await act(all, stop);
    await all.world.run(5000);
    expect(all.aborted).toEqual([why]);
    expect(all.warn.mock.calls.filter(([text]) => text.includes('handler'))).toEqual([]);
  });

  test('stays quiet while the caller is only declared dead', async () => {
    const { a, aborted, b, world } = await pair();
    a.send('b', 'wait', 1, LONG).catch(() => {});
    await world.run(100);
    world.pause('a');
    await world.run(60_000);
    expect([b.members.get('a')!.status, aborted]).toEqual(['dead', []]);
  });

  test('passes a cancel on to a nested call', async () => {
    const { a, aborted, c, settle, world } = await pair();
    c.receive('forward', ({ signal }) => c.send('b', 'wait', 1, { ...LONG, signal }));
    const stop = new AbortController();
    const call = a.send('c', 'forward', 1, { ...LONG, signal: stop.signal });
    await world.run(100);
    stop.abort('enough');
    await expect(call).rejects.toMatchObject({ code: 'ABORTED', cause: 'enough' });
    await settle(a.send('c', 'missing'), a.send('b', 'echo'));
    await world.run(100);
    expect(aborted).toEqual(['the caller cancelled it']);
  });

  test('leaves the message plain data, and can be replaced', async () => {
    const { a, b, settle } = await pair();
    b.receive('inspect', (message) => {
      expect(message).toStrictEqual({ name: 'inspect', payload: 1, from: 'a', leftMs: 5000 });
      expect(message.signal).toBe(message.signal);
      return Object.assign(message, { signal: 'own' });
    });
    expect(await settle(a.send('b', 'inspect', 1))).toMatchObject([{ signal: 'own' }]);
  });
});

describe("a caller's signal", () => {
  test('that is already aborted sends nothing', async () => {
    const { a, settle, started, world } = await pair();
    const options = { signal: AbortSignal.abort() };
    const calls = [a.send('b', 'wait', 1, options), a.ring('r').send('k', 'wait', 1, options)];
    expect(await settle(...calls)).toEqual(['ABORTED', 'ABORTED']);
    await world.run(1000);
    expect(started).toEqual([]);
  });

  test('must be one, and notify takes none', async () => {
    const { a, settle } = await pair();
    expect(await settle(a.send('b', 'echo', 1, { signal: 1 as never }))).toEqual(['BAD_OPTION']);
    const options = { signal: AbortSignal.abort() } as never;
    expect(() => a.notify('b', 'echo', 1, options)).toThrow(withCode('BAD_OPTION', 'signal'));
  });
});

describe('a worker that wakes from a freeze', () => {
  test.each([
    [14_000, 240_000, 'MEMBER_UNREACHABLE'],
    [3000, 1000, 'SEND_TIMEOUT'],
  ])('of %i ms starts no call that was given up', async (freezeMs, timeoutMs, code) => {
    const { a, settle, started, world } = await pair();
    world.pause('b');
    world.schedule({ atMs: world.elapsedMs + freezeMs, type: 'resume', node: 'b' });
    const large = 'x'.repeat(200_000);
    const calls = Array.from({ length: 10 }, () => a.send('b', 'wait', large, { timeoutMs }));
    expect(new Set(await settle(...calls))).toEqual(new Set([code]));
    await world.run(20_000);
    expect(started).toEqual([]);
  });

  test("starts the others in order, and doesn't hold those of other senders", async () => {
    const { a, b, c, settle, world } = await pair();
    const order: unknown[] = [];
    b.receive('note', ({ payload }) => void order.push(payload));
    await settle(c.send('b', 'echo'));
    world.pause('b');
    const calls = [a.send('b', 'note', 1)];
    await world.run(2000);
    a.notify('b', 'note', 2);
    calls.push(a.send('b', 'note', 3), c.send('b', 'note', 'other'));
    world.resume('b');
    await settle(...calls);
    expect(order).toEqual(['other', 1, 2, 3]);
  });

  test("doesn't let a result overtake the progress that it holds", async () => {
    const { a, b, settle, sleep, world } = await pair();
    const order: unknown[] = [];
    b.receive('progress', ({ payload }) => void order.push(payload));
    a.receive('work', async () => {
      await sleep('a', 200);
      void a.send('b', 'echo');
      a.notify('b', 'progress', 'half');
      return 'done';
    });
    const call = b.send('a', 'work').then((result) => order.push(result));
    await world.run(100);
    world.pause('b');
    await world.run(2000);
    world.resume('b');
    await settle(call);
    expect(order).toEqual(['half', 'done']);
  });
});

describe('on a link that stays slow', () => {
  test('calls are held only at first', async () => {
    const { a, b, settle, sleep, world } = await pair();
    b.receive('work', ({ leftMs }) => sleep('b', 1000).then(() => leftMs));
    world.slow('a', 1200);
    const calls: Promise<number>[] = [];
    for (let i = 0; i < 100; i++) {
      calls.push(a.send('b', 'work'));
      await world.run(100);
    }
    const results = await settle(...calls);
    expect(results.filter((each) => typeof each !== 'number')).toEqual([]);
    expect(Math.min(...(results.slice(20) as number[]))).toBeGreaterThan(3700);
  });
});
