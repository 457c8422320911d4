import { describe, expect, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { World, type Io } from '../../../entries/testing.ts';
import { TURN_QUESTION } from '../calls/turns.ts';
import { LONG, fleet, tally } from '../../../../test/services/call-fleet.ts';

describe('slots', () => {
  test('calls fill all slots and no more, also beside cluster.send', async () => {
    const { many, nodes, peak, timed, world } = await fleet(['a', 'b', 'c'], { concurrency: 4 });
    const direct = Array.from({ length: 8 }, () => nodes.h.send('a', 'work', 1000, LONG));
    await world.run(20);
    const { ms, results } = await timed(...direct, ...many(28, 1000));
    expect([tally(results), peak.running]).toEqual([{ a: 12, b: 12, c: 12 }, 4]);
    expect(ms).toBeLessThan(3300);
  });

  test('a busy process that is its own only instance waits for itself', async () => {
    const { nodes, settle } = await fleet(['a']);
    const calls = [1, 2, 3].map(() => nodes.a.services.send('work', 500));
    expect(await settle(...calls)).toEqual(['a', 'a', 'a']);
  });

  test('short calls leave the queue of an instance that turns slow', async () => {
    const { many, send, settle, starts, timed, world } = await fleet(['a', 'b']);
    await settle(...many(200, 0));
    const slow = send(30_000);
    const { ms, results } = await timed(...many(50, 0));
    expect([results.filter((name) => name !== 'a' && name !== 'b'), ms < 1000]).toEqual([[], true]);
    await world.until(slow);
    expect(starts).toHaveLength(251);
  });

  test('callers of cluster.send do not starve those that ask for a turn', async () => {
    const { nodes, send, timed, world } = await fleet(['a']);
    const loop = async (): Promise<void> => {
      for (let i = 0; i < 100; i++) await nodes.h.send('a', 'work', 200, LONG);
    };
    void Promise.all([loop(), loop()]);
    await world.run(1000);
    expect((await timed(send(0))).ms).toBeLessThan(1000);
  });

  test.each([20, 200])('calls of %i ms keep a distant instance busy', async (callMs) => {
    const { many, timed, world } = await fleet(['a']);
    world.slow('a', 50);
    const { ms, results } = await timed(...many(300, callMs));
    expect([tally(results), ms < 1.5 * 300 * callMs]).toEqual([{ a: 300 }, true]);
  });

  test('a caller that dies after its turn costs the slot one second', async () => {
    const { nodes, send, settle, timed, world } = await fleet(['a']);
    expect(await settle(nodes.h.send('a', TURN_QUESTION, ['work', 1, 0, 0, 0]))).toEqual([1]);
    world.powerOff('h');
    const { ms, results } = await timed(send(0));
    expect([results, Math.round(ms / 1000)]).toEqual([['a'], 1]);
  });

  test('a malformed question gets an answer, and holds nothing for long', async () => {
    const { nodes, send, settle } = await fleet(['a']);
    const questions = [null, 'work', [7], ['work', 'many', 1e300, -1, {}]];
    const answers = await settle(
      ...questions.map((each) => nodes.h.send('a', TURN_QUESTION, each)),
    );
    expect(answers).toEqual(['unlimited', 'unlimited', 'unlimited', 1]);
    expect(await settle(send(0))).toEqual(['a']);
  });
});

describe('the order of calls', () => {
  test('two callers take turns, and each keeps the order of its calls', async () => {
    const { nodes, send, settle, starts, world } = await fleet(['a', 'b']);
    const calls: Promise<unknown>[] = [];
    for (let i = 0; i < 30; i++) {
      calls.push(i % 5 === 0 ? nodes.h.services.send('work', 1000 + i, LONG) : send(1000 + i));
      await world.run(200);
    }
    await settle(...calls);
    const order = starts.map(({ ms }) => ms - 1000);
    const [light, heavy] = [true, false].map((is) => order.filter((i) => (i % 5 === 0) === is));
    for (const each of [light!, heavy!]) expect(each).toEqual(each.toSorted((a, b) => a - b));
    expect(light!.filter((i) => order.indexOf(i) > i + 1)).toEqual([]);
  });

  test('calls with the same deadline keep their order to the end', async () => {
    const { many, settle } = await fleet(['a']);
    const results = await settle(...many(5, 3000, {}));
    expect(results).toEqual(['a', 'a', 'a', 'SEND_TIMEOUT', 'QUEUE_FULL']);
  });

  test('too many waiting payloads are refused immediately', async () => {
    const { nodes, send, settle } = await fleet(['a']);
    void send(60_000);
    const large = new Uint8Array(2 ** 20);
    const calls = Array.from({ length: 128 }, () => nodes.g.services.send('work', large));
    for (const call of calls) call.catch(() => {});
    await expect(calls.at(-1)).rejects.toThrow(withCode('QUEUE_FULL', 'waiting on this node'));
    await settle(...calls);
  });

  test('idle instances get calls by their weight, and only if they match', async () => {
    const { offers, send, settle, world } = await fleet(['a', 'b', 'c']);
    offers['a']!.update({ weight: 4 });
    offers['b']!.update({ tags: { gpu: 'yes' } });
    offers['c']!.update({ weight: 0 });
    await world.run(1000);
    const results: unknown[] = [];
    for (let i = 0; i < 500; i++) results.push(...(await settle(send(20))));
    const { a, b = 0, c } = tally(results);
    expect([a, c, Math.abs(b - 100) < 40]).toEqual([500 - b, undefined, true]);
    expect(await settle(send(0, { where: { gpu: 'yes' } }))).toEqual(['b']);
  });

  test('a cancelled call never starts, and its slot is not lost', async () => {
    const { send, settle, starts, timed, world } = await fleet(['a']);
    const stop = new AbortController();
    const calls = [send(2000), send(1, { signal: stop.signal })];
    world.at(world.elapsedMs + 1990, () => stop.abort());
    expect(await settle(...calls)).toEqual(['a', 'ABORTED']);
    expect((await timed(send(0))).ms).toBeLessThan(300);
    expect(starts.map(({ ms }) => ms)).toEqual([2000, 0]);
  });
});

describe('faults', () => {
  test.each(['pause', 'crash', 'powerOff'] as const)(
    'after a %s, only the calls that an instance had taken suffer',
    async (fault) => {
      const { many, send, starts, timed, world } = await fleet(['a', 'b', 'c']);
      const taken = many(3, 500).map((call) => call.catch(({ code }) => code));
      await world.run(100);
      world[fault]('a');
      for (let i = 0; i < 40; i++) expect((await timed(send(0))).ms).toBeLessThan(1000);
      expect(tally(await world.until(Promise.all(taken)))).toEqual({
        MEMBER_UNREACHABLE: 1,
        b: 1,
        c: 1,
      });
      expect(starts).toHaveLength(43);
    },
  );

  test('retries repeat a lost call, but not one whose handler threw', async () => {
    const { nodes, send, settle, starts, world } = await fleet(['a', 'b']);
    const call = send(2000, { retries: 1 });
    await world.run(100);
    world.crash(starts[0]!.name);
    expect(await settle(call)).toEqual([starts[1]?.name ?? expect.any(String)]);
    expect(starts).toHaveLength(2);
    const handler = vi.fn<() => Uint8Array>(() => new Uint8Array(2e6));
    nodes.h.services.serve('large', handler);
    await world.run(1000);
    const large = nodes.g.services.send('large', 0, { retries: 3 });
    expect(await settle(send(-1, { retries: 3 }), large)).toEqual([
      'HANDLER_FAILED',
      'MESSAGE_TOO_LARGE',
    ]);
    expect(handler).toHaveBeenCalledOnce();
  });

  test('a retry that finds no instance still says that the handler may have run', async () => {
    const { send, settle, world } = await fleet(['a']);
    const call = send(2000, { retries: 1 });
    await world.run(100);
    world.crash('a');
    expect(await settle(call)).toEqual(['MEMBER_UNREACHABLE']);
  });

  test('bad input for every instance fails promptly, and stops no good call', async () => {
    const { many, send, timed } = await fleet(['a', 'b', 'c']);
    const bad = await timed(...many(60, -1));
    expect([tally(bad.results), bad.ms < 1000]).toEqual([{ HANDLER_FAILED: 60 }, true]);
    expect((await timed(send(0))).ms).toBeLessThan(100);
  });

  test('a frozen instance does not send the backlog to a broken one', async () => {
    const { many, nodes, settle, world } = await fleet(['a']);
    nodes.h.services.serve('work', () => Promise.reject(new Error('broken')));
    await world.run(1000);
    const calls = many(200, 50).map((call) => call.catch(({ code }) => code));
    await world.run(500);
    world.pause('a');
    await world.run(2000);
    world.resume('a');
    expect(tally(await settle(...calls))['HANDLER_FAILED']).toBeLessThan(10);
  });
});

describe('instances that come and go', () => {
  test('without a usable one, the error names the cause', async () => {
    const { nodes, offers, send, world } = await fleet(['a']);
    const fails = (call: Promise<unknown>, cause: string) =>
      expect(world.until(call)).rejects.toThrow(withCode('NO_SUCH_MEMBER', cause));
    await fails(nodes.g.services.send('wrok'), 'no member offers it');
    await fails(send(0, { where: { gpu: 'yes' } }), '`where`');
    offers['a']!.update({ weight: 0 });
    nodes.h.services.serve('sick', () => 1, { check: () => Promise.reject(new Error('no GPU')) });
    await world.run(1000);
    await fails(send(0), 'weight 0');
    await fails(nodes.g.services.send('sick'), 'no GPU');
  });

  test.each([{ weight: 0 }, { tags: { v: '2' } }])(
    'one that changes to %j gets no calls',
    async (change) => {
      const { offers, send, settle, world } = await fleet(['a'], { tags: { v: '1' } });
      const call = () => send(0, { where: { v: '1' } });
      expect(await settle(call())).toEqual(['a']);
      offers['a']!.update(change);
      await world.run(1000);
      expect(await settle(call())).toEqual(['NO_SUCH_MEMBER']);
    },
  );

  test('a first call waits for the successor of an instance that has just left', async () => {
    const { send, serve, settle, world } = await fleet(['a']);
    await world.stop('a');
    world.restart('a');
    await world.run(1000);
    const call = send(0);
    await world.run(2000);
    serve('a');
    expect(await settle(call)).toEqual(['a']);
  });

  test("a draining handler can use another draining member's service", async () => {
    const { nodes, send, settle, sleep, world } = await fleet(['a'], { concurrency: 2 });
    const { g, h } = nodes;
    h.services.serve('think', () => sleep('h', 1000).then(() => h.services.send('work', 0)));
    await world.run(1000);
    const calls = [g.services.send('think'), send(3000)];
    await world.run(100);
    const results = await settle(...calls, h.leave(), nodes.a.leave());
    expect(results.slice(0, 2)).toEqual(['a', 'a']);
  });

  test('a withdrawal lets running calls finish, and frees the name', async () => {
    const { many, nodes, offers, peak, serve, settle, world } = await fleet(['a', 'b']);
    const calls = many(4, 3000);
    await world.run(100);
    offers['a']!.withdraw();
    expect(tally(await settle(...calls))).toEqual({ a: 1, b: 3 });
    expect(await settle(nodes.g.send('a', 'work', 0))).toEqual(['NO_HANDLER']);
    serve('a').withdraw();
    nodes.a.receive('work', () => 'plain');
    expect([await settle(nodes.g.send('a', 'work')), peak.running]).toEqual([['plain'], 1]);
  });

  test('the calls of a withdrawn handler count toward the limit of the next', async () => {
    const { offers, send, serve, settle, starts, world } = await fleet(['a']);
    const first = send(5000);
    await world.run(100);
    offers['a']!.withdraw();
    await world.run(3000);
    serve('a');
    await world.run(100);
    await settle(first, send(0));
    expect(starts[1]!.atMs - starts[0]!.atMs).toBeGreaterThanOrEqual(5000);
  });

  test('one that uses offer and receive can be called; one without a handler says so', async () => {
    const { nodes, settle, world } = await fleet(['a', 'b']);
    for (const node of [nodes.a, nodes.b]) node.services.offer('plain', { port: 0 });
    await world.run(1000);
    const send = () => nodes.g.services.send('plain');
    expect(await settle(send())).toEqual(['NO_HANDLER']);
    nodes.b.receive('plain', () => 'b');
    for (let i = 0; i < 10; i++) expect(await settle(send())).toEqual(['b']);
  });

  test('calls wait through a long drain and the restart of the only instance', async () => {
    const world = new World({ seed: 1 });
    const worker = async (io: Io): Promise<void> => {
      const { services } = await io.joinCluster({ leaveTimeoutMs: 60_000 });
      services.serve('leaf', () => 'done');
      services.serve<number>('work', ({ payload }) =>
        io.sleep(payload).then(() => services.send('leaf')),
      );
    };
    world.start('a', worker);
    const results: unknown[] = [];
    world.start('g', async (io) => {
      const { services } = await io.joinCluster();
      await io.sleep(5000);
      for (const ms of [20_000, 0, 0]) {
        void services.send('work', ms, LONG).then((result) => results.push(result));
        await io.sleep(ms === 0 ? 7000 : 15_000);
      }
    });
    await world.run(8000);
    await world.stop('a');
    await world.run(5000);
    world.restart('a');
    await world.run(5000);
    expect(results).toEqual(['done', 'done', 'done']);
  });

  test('after a crash of the only instance, calls wait for another', async () => {
    const { send, serve, settle, timed, world } = await fleet(['a']);
    await settle(send(0));
    world.crash('a');
    await world.run(2000);
    const call = send(0);
    world.restart('a');
    await world.run(3000);
    const stop = new AbortController();
    serve('a', { signal: stop.signal });
    expect(await settle(call)).toEqual(['a']);
    await world.run(10_000);
    stop.abort();
    await world.run(1000);
    const { ms, results } = await timed(send(0).catch(({ message }) => message));
    expect([results, Math.round(ms / 1000)]).toEqual([
      [expect.stringContaining('on a, is gone')],
      120,
    ]);
  });

  test("a caller's leave rejects its waiting calls", async () => {
    const { many, nodes, settle, world } = await fleet(['a']);
    const calls = many(3, 5000);
    await world.run(100);
    const results = await settle(...calls, nodes.g.leave());
    expect(results.slice(0, 3)).toEqual(['NOT_RUNNING', 'NOT_RUNNING', 'NOT_RUNNING']);
  });
});

test('wrong use is refused, and leaves nothing behind', async () => {
  const { nodes, send, settle } = await fleet(['a']);
  const { services } = nodes.a;
  expect(() => services.serve('work', () => {})).toThrow(withCode('HANDLER_TAKEN', '"work"'));
  expect(() => nodes.a.receive('work', () => {})).toThrow(withCode('HANDLER_TAKEN', '"work"'));
  for (const options of [{ concurrency: 0 }, { concurrency: 1.5 }, { port: 1 }, { timeoutMs: 1 }])
    expect(() => services.serve('x', () => {}, options as never)).toThrow(withCode('BAD_OPTION'));
  expect(() => services.serve('hearsay:x', () => {})).toThrow(withCode('BAD_OPTION', 'reserved'));
  services.serve('x', () => {});
  const wrong = [{ retries: -1 }, { timeoutMs: 0 }, { retry: 1 }, { where: 'gpu' }];
  expect(new Set(await settle(...wrong.map((each) => send(0, each))))).toEqual(
    new Set(['BAD_OPTION']),
  );
});
