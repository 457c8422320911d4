/** Overloads, broken instances, keys, late services and leaves. */
import { describe, expect, test } from 'vitest';
import { measureGoodput } from '../../../../test/services/overload.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { SILENT } from '../../../core/logger.ts';
import { TURN_QUESTION } from '../calls/turns.ts';
import type { ServeOptions } from './servers.ts';

type Name = 'g' | 'p' | 'a' | 'b';
const LONG = { timeoutMs: 120_000 };

/** The service `work` of each worker takes as long as its payload says. */
async function team(workers: readonly Name[], options: ServeOptions = {}) {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const all = await worldCluster<Name>(['g', 'p', 'a', 'b'], { leaveTimeoutMs: 60_000, logger });
  const { nodes, sleep, world } = all;
  const serve = (name: Name) =>
    nodes[name].services.serve<number | string>(
      'work',
      ({ payload, signal }) =>
        new Promise((resolve, reject) => {
          if (payload === 'bad') throw Object.assign(new Error('bad'), { code: 'BAD_INPUT' });
          if (typeof payload === 'string') return;
          void sleep(name, payload).then(() => resolve(name));
          signal.addEventListener('abort', () => reject(new Error('the error of a client')));
        }),
      options,
    );
  workers.forEach(serve);
  await world.run(1000);
  warnings.length = 0;
  const send = (payload: number | string, own: object = {}) =>
    nodes.g.services.send('work', payload, own);
  /** Resolves to the distinct results or codes. */
  const burst = async (count: number, payload: number | string, own?: object) => [
    ...new Set(await all.settle(...Array.from({ length: count }, () => send(payload, own)))),
  ];
  const servePlan = (steps: number, concurrency: number) => {
    const { services } = nodes.p;
    const plan = async ({ payload, signal }: { payload: unknown; signal: AbortSignal }) => {
      for (let i = 0; i < steps; i++) await services.send('work', payload, { ...LONG, signal });
    };
    services.serve('plan', plan, { concurrency });
  };
  return { ...all, burst, send, serve, servePlan, warnings };
}

describe('an overload', () => {
  test.each([
    [3, 2000],
    [1, 9000],
  ])('leaves results near the capacity for %i steps of %i ms', async (steps, stepMs) => {
    expect(await measureGoodput({ steps, stepMs, times: 4 }, 1)).toBeGreaterThan(0.9);
  });

  test.each(['a shorter nested timeout', 'callers that cancel'])(
    'is noticed with %s',
    async (how) => {
      const { nodes, send, world } = await team(['a', 'b'], { concurrency: 4 });
      const { services } = nodes.p;
      services.serve('plan', ({ signal }) => services.send('work', 2000, { signal }), {
        concurrency: 1000,
      });
      const giveUp = () => {
        const stop = new AbortController();
        world.at(world.elapsedMs + 15_000, () => stop.abort());
        return send(2000, { timeoutMs: 60_000, signal: stop.signal });
      };
      let results = 0;
      for (let i = 0; i < 800; i++) {
        if (i === 400) results = 0;
        const call =
          how === 'callers that cancel'
            ? giveUp()
            : nodes.g.services.send('plan', 0, { timeoutMs: 60_000 });
        call.then(
          () => results++,
          () => {},
        );
        await world.run(125);
      }
      expect(results).toBeGreaterThan(0.9 * 200);
    },
  );

  test.each([
    ['a slow handler', 1, 0],
    ['an overload that is long over', 5, 600_000],
  ])('is not inferred from %s', async (_, count, pauseMs) => {
    const { burst, send, world } = await team(['a']);
    await burst(count, 20_000);
    await world.run(pauseMs);
    const order: number[] = [];
    for (let i = 0; i < 8; i++) {
      void send(1000).then(() => order.push(i));
      await world.run(300);
    }
    await world.run(10_000);
    expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  test('of the workers is not blamed on the concurrency of their planner', async () => {
    const { nodes, send, servePlan, world } = await team(['a']);
    servePlan(1, 1);
    void send(60_000, LONG);
    await world.run(1000);
    void nodes.g.services.send('plan', 0, LONG);
    await expect(world.until(nodes.g.services.send('plan', 0))).rejects.toThrow(
      /\(1 blocked\).*waiting for, "work"$/,
    );
    await expect(world.until(send(0))).rejects.toThrow(/\(1 busy\).*`concurrency`/);
  });
});

test('a planner whose slots keep turning over is still reported as blocked', async () => {
  const { nodes, servePlan, world } = await team(['a'], { concurrency: 4 });
  servePlan(1, 20);
  const errors = new Set<string>();
  for (let i = 0; i < 600; i++) {
    nodes.g.services.send('plan', 200).catch(({ code, message }) => {
      if (code === 'QUEUE_FULL') errors.add(/\(.*\)/.exec(message)![0]);
    });
    await world.run(20);
  }
  await world.run(10_000);
  expect([...errors]).toEqual(['(1 blocked)']);
});

describe('a nested call', () => {
  test('ends with its job, unless its handler has returned', async () => {
    const { nodes, settle, sleep, world } = await team(['a']);
    const { services } = nodes.p;
    nodes.a.services.serve('left', ({ leftMs }) => Math.round(leftMs / 1000));
    let later!: Promise<unknown>;
    services.serve('outer', ({ signal }) => {
      const ask = () => services.send('left', 0, { ...LONG, signal });
      later = sleep('p', 1000).then(ask);
      return ask();
    });
    await world.run(1000);
    expect(await settle(nodes.g.services.send('outer'))).toEqual([10]);
    expect(await settle(later)).toEqual([120]);
  });

  test('passes its timeout and its error code to the first caller', async () => {
    const { nodes, servePlan, settle, world } = await team(['a']);
    servePlan(1, 1);
    expect(await settle(nodes.g.services.send('plan', 60_000))).toEqual(['SEND_TIMEOUT']);
    await expect(world.until(nodes.g.services.send('plan', 'bad'))).rejects.toMatchObject({
      code: 'HANDLER_FAILED',
      cause: { code: 'BAD_INPUT' },
    });
  });
});

describe('the breaker', () => {
  const onlyA = { where: { name: 'a' } };
  const pair = async () => {
    const all = await team(['a'], { concurrency: 32, tags: onlyA.where });
    all.nodes.b.services.serve('work', () => new Promise(() => {}));
    void all.nodes.g.send('b', 'work', 0, { timeoutMs: 600_000 }).catch(() => {});
    await all.world.run(1000);
    return all;
  };

  test('keeps no slot closed beside a long call, or long after the errors', async () => {
    const { burst, send, world } = await pair();
    void send(300_000, { timeoutMs: 600_000 });
    await burst(3, 'bad', onlyA);
    await world.run(2000);
    expect(await burst(20, 200)).toEqual(['a']);
    await burst(3, 'bad', onlyA);
    await world.run(60_000);
    expect(await burst(30, 8000)).toEqual(['a']);
  });

  test('ignores errors after a cancel, and does not log them', async () => {
    const { burst, warnings, world } = await pair();
    const stop = new AbortController();
    world.at(world.elapsedMs + 500, () => stop.abort());
    expect(await burst(5, 8000, { signal: stop.signal })).toEqual(['ABORTED']);
    await world.run(100);
    expect([await burst(32, 8000), warnings]).toEqual([['a'], []]);
  });

  test("ignores another caller's bad input", async () => {
    const { burst, nodes, settle } = await pair();
    await burst(1, 0);
    for (let i = 0; i < 10; i++) await settle(nodes.p.services.send('work', 'bad', onlyA));
    expect(await burst(32, 8000)).toEqual(['a']);
  });

  test('ignores the failures of a key', async () => {
    const { burst, nodes, settle, world } = await team(['a'], { concurrency: 8 });
    await burst(10, 'bad', { key: 'k' });
    await world.run(10);
    expect(await settle(nodes.p.send('a', TURN_QUESTION, ['work', 8, 0, 0, 0]))).toEqual([8]);
  });

  test('rests an instance whose handlers hang', async () => {
    const { nodes, send, settle, world } = await team(['a']);
    nodes.b.services.serve('work', () => new Promise(() => {}), { concurrency: 64 });
    await world.run(1000);
    const results: unknown[] = [];
    for (let i = 0; i < 120; i++) results.push(...(await settle(send(500, { timeoutMs: 2000 }))));
    expect(results.filter((result) => result !== 'a').length).toBeLessThan(15);
  });

  test('slots that hung handlers hold are reported on both sides', async () => {
    const { burst, send, warnings, world } = await team(['a'], { concurrency: 2 });
    await burst(2, 'hang');
    await world.run(40_000);
    expect(warnings).toEqual([expect.stringContaining('"work" still holds a slot')]);
    await expect(world.until(send(0))).rejects.toThrow(/\(1 hung\)[^`]*`signal`[^`]*$/);
  });
});

describe('a key', () => {
  const keys = Array.from({ length: 60 }, (_, i) => `chat/${i}`);

  test('has the same instance for all callers, and waits for it', async () => {
    const { burst, nodes, send, settle, world } = await team(['a', 'b']);
    const owners = await settle(...keys.map((key) => send(0, { key })));
    expect(new Set(owners)).toEqual(new Set(['a', 'b']));
    expect(await settle(...keys.map((key) => nodes.p.services.send('work', 0, { key })))).toEqual(
      owners,
    );
    await burst(5, 'bad', { key: keys[0] });
    expect(await burst(8, 1000, { key: keys[0] })).toEqual([owners[0]]);
    void send(60_000, { ...LONG, key: keys[0] });
    await expect(world.until(send(0, { key: keys[0] }))).rejects.toThrow(
      withCode('QUEUE_FULL', `the key's instance, on ${String(owners[0])}`),
    );
    expect(await burst(1, 0, { key: 7 })).toEqual(['KEY_UNUSABLE']);
  });

  test.each(['leave', 'crash', 'powerOff'] as const)(
    'moves with its waiting calls after a %s',
    async (fault) => {
      const { nodes, send, settle, world } = await team(['a', 'b']);
      void nodes.p.send('a', 'work', 30_000, LONG).catch(() => {});
      await world.run(100);
      const calls = keys.map((key) => send(0, { key, timeoutMs: 20_000 }));
      await world.run(500);
      if (fault === 'leave') void nodes.a.leave();
      else world[fault]('a');
      expect(new Set(await settle(...calls))).toEqual(new Set(['b']));
    },
  );
});

describe('a missing service', () => {
  test('is awaited, with one warning', async () => {
    const { send, serve, settle, warnings, world } = await team([]);
    const calls = [send(0, LONG), send(0, { ...LONG, key: 'k' })];
    await world.run(2500);
    expect(warnings).toEqual([]);
    await world.run(40_000);
    serve('a');
    expect(await settle(...calls)).toEqual(['a', 'a']);
    expect(warnings).toEqual([expect.stringMatching(/"work": no member offers it/)]);
  });

  test('does not hold up a leave', async () => {
    const { nodes, settle, world } = await team([]);
    const { services } = nodes.p;
    services.serve('outer', () => services.send('typo', 0, LONG).catch(({ code }) => code));
    await world.run(1000);
    const call = nodes.g.services.send('outer', 0, { timeoutMs: 3000 });
    await world.run(1000);
    expect((await settle(call, nodes.p.leave()))[0]).toBe('NO_SUCH_MEMBER');
  });

  test('is awaited while its only instance restarts and checks its health', async () => {
    const { nodes, send, settle, world } = await team(['a']);
    await world.stop('a');
    world.restart('a');
    await world.run(2000);
    const readyMs = world.elapsedMs + 3000;
    nodes.a.services.serve('work', () => 'again', {
      check: () => world.elapsedMs > readyMs,
      intervalMs: 500,
    });
    await world.run(1000);
    expect(await settle(send(0))).toEqual(['again']);
  });
});

describe('a leave', () => {
  test("lets a handler call the process's own checked service", async () => {
    const { nodes, settle, sleep, world } = await team(['a'], { check: () => true });
    const { services } = nodes.a;
    services.serve('outer', () => sleep('a', 1000).then(() => services.send('work', 0)));
    await world.run(1000);
    const call = nodes.g.services.send('outer');
    await world.run(200);
    expect((await settle(call, nodes.a.leave()))[0]).toBe('a');
  });

  test("lets a lock's function call the process's own service", async () => {
    const { nodes, settle, sleep, world } = await team(['a']);
    const call = nodes.a.lock('l', () =>
      sleep('a', 5000).then(() => nodes.a.services.send('work', 0)),
    );
    await world.run(2000);
    expect((await settle(call, nodes.a.leave()))[0]).toBe('a');
  });

  test.each([20_000, 'hang'])('refuses calls that wait behind %s', async (first) => {
    const { nodes, settle, world } = await team(['a']);
    void nodes.g.send('a', 'work', first, first === 'hang' ? {} : LONG).catch(() => {});
    await world.run(100);
    const calls = [nodes.g, nodes.a].map((node) => node.send('a', 'work', 0, LONG));
    await world.run(6000);
    const startMs = world.elapsedMs;
    const [remote, own] = await settle(...calls, nodes.a.leave());
    expect([remote, own]).toEqual([
      'MEMBER_LEAVING',
      expect.stringMatching(/^(a|MEMBER_LEAVING)$/),
    ]);
    expect(world.elapsedMs - startMs).toBeLessThan(20_000);
  });
});
