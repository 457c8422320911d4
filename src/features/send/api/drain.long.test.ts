import { once } from 'node:events';
import { describe, expect, test } from 'vitest';
import { lockCluster } from '../../../../test/support/world-cluster.ts';
import { departureOf } from '../../../cluster/departure.ts';
import type { Cluster } from '../../../entries/testing.ts';

const LONG = { timeoutMs: 90_000 };

/** Three members whose handler `slow` takes as long as its payload says. */
async function fleet(leaveTimeoutMs = 30_000) {
  const all = await lockCluster('voters', { leaveTimeoutMs });
  const { nodes, sleep, world } = all;
  for (const [name, node] of Object.entries(nodes))
    node.receive<number>('slow', ({ payload }) => sleep(name, payload).then(() => name));
  const keyOf = (owner: Cluster): string => {
    const keys = Array.from({ length: 100 }, (_, i) => `k${i}`);
    return keys.find((key) => nodes.c.ring('r').ownerOf(key)!.name === owner.name)!;
  };
  /** Resolves to the whole seconds that the leave takes. */
  const leave = async (node: Cluster): Promise<number> => {
    const startMs = world.elapsedMs;
    await node.leave();
    return Math.floor((world.elapsedMs - startMs) / 1000);
  };
  /** Calls `run` ten times a second, while the node has not stopped. */
  const repeat = (node: Cluster, run: () => Promise<unknown>): void => {
    if (node.phase === 'stopped') return;
    run().catch(() => {});
    world.at(world.elapsedMs + 100, () => repeat(node, run));
  };
  return { ...all, ...nodes, keyOf, leave, repeat };
}

describe('a handler that runs during leave()', () => {
  test.each<[string, (a: Cluster, b: Cluster, ownKey: string) => unknown]>([
    ['send', (a, b) => a.send(b.name, 'slow', 1)],
    ['call its own key', (a, _, key) => a.ring('r').send(key, 'slow', 1)],
    ['publish', (a) => a.topic('t').publish(1)],
    ['write the map', (a) => a.map.set('k', 1, { replicas: 1 })],
    ['write its state', (a) => a.state.set('k', 1)],
    ['lock', (a) => a.lock('l', ({ signal }) => signal.throwIfAborted())],
    ['query', (a) => a.query('q').result],
    ['open a cache', (a) => a.cache('x').set('k', 1)],
  ])('can %s', async (_, step) => {
    const { a, b, c, keyOf, leave, settle, sleep, warnings, world } = await fleet();
    const key = keyOf(a);
    a.receive('work', async () => {
      await sleep('a', 2000);
      await step(a, b, key);
      return a.phase;
    });
    const call = c.send(a.name, 'work', null, LONG);
    await world.run(100);
    expect((await settle(call, leave(a)))[0]).toBe('leaving');
    expect(warnings).toEqual([]);
  });

  test('keeps waiting for a lock, while a singleton moves immediately', async () => {
    const { a, b, c, leave, settle, sleep, world } = await fleet();
    const holders: string[] = [];
    for (const node of [a, b]) {
      node.singleton('s', { start: () => holders.push(node.name), stop() {} });
      await world.run(10_000);
    }
    void b.lock('l', () => sleep('b', 4000));
    a.receive('work', () => a.lock('l', () => holders.length));
    await world.run(500);
    const call = c.send(a.name, 'work', null, LONG);
    await world.run(500);
    expect(await settle(call, leave(a))).toEqual([2, 3]);
    expect(holders).toEqual([a.name, b.name]);
  });

  test('is cut off at the timeout, and the data is still handed over', async () => {
    const { a, b, c, settle, warnings, world } = await fleet(3000);
    const reasons: unknown[] = [];
    a.receive('hang', ({ signal }) => {
      return new Promise((_, reject) => {
        signal.addEventListener('abort', () => {
          reasons.push(signal.reason.code);
          void a.map.set('checkpoint', 7);
          reject(signal.reason);
        });
      });
    });
    const call = c.send(a.name, 'hang', null, LONG);
    await world.run(100);
    expect(await settle(call, a.leave())).toEqual(['MEMBER_UNREACHABLE', { reason: 'left' }]);
    expect([reasons, b.map.get('checkpoint')]).toEqual([['ABORTED'], 7]);
    expect(warnings).toEqual([expect.stringContaining('"hang" was still running')]);
  });

  test('can be cancelled, which ends the drain', async () => {
    const { a, c, leave, settle, world } = await fleet();
    a.receive('wait', ({ signal }) => once(signal, 'abort').then(() => 0));
    const stop = new AbortController();
    const call = c.send(a.name, 'wait', null, { ...LONG, signal: stop.signal });
    await world.run(100);
    world.at(world.elapsedMs + 2000, () => stop.abort());
    expect(await settle(call, leave(a))).toEqual(['ABORTED', 2]);
  });

  test('may await leave() itself, at the price of the timeout and a warning', async () => {
    const { a, c, settle, warnings } = await fleet(2000);
    a.receive('stop', () => a.leave());
    expect(await settle(c.send(a.name, 'stop', null, LONG))).toEqual(['MEMBER_UNREACHABLE']);
    expect(warnings).toEqual([expect.stringContaining('"stop" was still running')]);
  });
});

describe('the order and the timeouts of a leave', () => {
  test('calls are accepted while a singleton stops, and their handlers can lock', async () => {
    const { a, c, settle, sleep, world } = await fleet();
    a.singleton('s', { start() {}, stop: () => sleep('a', 3000) });
    a.receive('work', () => a.lock('l', () => a.phase));
    await world.run(10_000);
    void a.leave();
    await expect(a.lock('l', () => {})).rejects.toMatchObject({ code: 'NOT_RUNNING' });
    await world.run(1000);
    expect(await settle(c.send(a.name, 'work'))).toEqual(['running']);
  });

  test('with everything hanging and no answer, it takes two timeouts and 2 s', async () => {
    const { a, c, leave, settle, world } = await fleet(5000);
    a.singleton('s', () => new Promise(() => {}));
    await world.run(10_000);
    void c.send(a.name, 'slow', 80_000, LONG).catch(() => {});
    await world.run(100);
    const startMs = world.elapsedMs;
    world.at(startMs + 9500, () => {
      world.partition([['a']]);
      void a.map.set('k', 1);
    });
    await settle(leave(a));
    expect(world.elapsedMs - startMs).toBeLessThanOrEqual(12_010);
  });

  test("the node's own open calls don't delay it", async () => {
    const { a, b, leave, settle, world } = await fleet();
    const poll = a.send(b.name, 'slow', 80_000, LONG);
    await world.run(100);
    expect(await settle(poll, leave(a))).toEqual(['NOT_RUNNING', 0]);
  });

  test('timers that keep calling the leavers add at most three calls', async () => {
    const { a, b, c, leave, repeat, settle, warnings, world } = await fleet();
    for (const from of [a, b]) {
      void c.send(from.name, 'slow', 3000, LONG);
      for (const to of [a, b]) repeat(from, () => from.send(to.name, 'slow', 1000));
    }
    await world.run(500);
    for (const seconds of await settle(leave(a), leave(b))) expect(seconds).toBeLessThanOrEqual(6);
    expect(warnings).toEqual([]);
  });

  test("a timer on a slow leaver doesn't hold up another one", async () => {
    const { a, b, c, leave, repeat, settle, world } = await fleet();
    void c.send(a.name, 'slow', 25_000, LONG);
    repeat(a, () => a.send(b.name, 'slow', 300));
    await world.run(500);
    expect(await settle(leave(a), leave(b))).toEqual([25, 1]);
  });

  test('three leavers finish a chain of calls through all of them', async () => {
    const { a, b, c, keyOf, leave, nodes, settle, sleep, world } = await fleet();
    const path = [b, c, c, a].map(keyOf);
    for (const [name, node] of Object.entries(nodes)) {
      void a.send(node.name, 'slow', 1200);
      node.receive<string[]>('hop', async ({ payload: [key, ...rest] }) => {
        await sleep(name, 400);
        return key === undefined ? name : node.ring('r').send(key, 'hop', rest, LONG);
      });
    }
    const call = a.send(a.name, 'hop', path, LONG);
    await world.run(100);
    expect(await settle(call, leave(a), leave(b), leave(c))).toEqual(['a', 1, 2, 2]);
  });

  test("two leavers finish handlers that call each other's keys", async () => {
    const { a, b, c, keyOf, leave, settle, sleep, world } = await fleet();
    const [keyA, keyB] = [keyOf(a), keyOf(b)];
    for (const [name, node] of Object.entries({ a, b })) {
      node.receive<string[]>('hop', async ({ payload: [key, ...rest] }) => {
        await sleep(name, 500);
        return key === undefined ? name : node.ring('r').send(key, 'hop', rest, LONG);
      });
    }
    const paths = [[keyB, keyB, keyA], [keyA]];
    const calls = [a, b].map(({ name }, i) => c.send(name, 'hop', paths[i], LONG));
    await world.run(100);
    expect(await settle(...calls, leave(a), leave(b))).toEqual(['a', 'a', 2, 2]);
  });

  test('a second leave() and a join() wait for the drain', async () => {
    const { a, c, settle, world } = await fleet();
    const call = c.send(a.name, 'slow', 3000);
    await world.run(100);
    const results = await settle(call, a.leave(), a.leave(), a.join());
    expect(results).toEqual(['a', { reason: 'left' }, { reason: 'left' }, undefined]);
    await world.run(2000);
    expect(await settle(c.send(a.name, 'slow', 1))).toEqual(['a']);
  });

  test('no job or singleton starts during the drain', async () => {
    const { a, c, settle, world } = await fleet();
    const due = a.wallMs + 2000;
    const jobs = [{ due }, { due, voters: [a.name] }].map((at) => a.runOnce('j', at, () => {}));
    void c.send(a.name, 'slow', 10_000, LONG);
    await world.run(100);
    void a.leave();
    expect(() => a.singleton('s', () => {})).toThrow(/not running/);
    jobs.push(a.runOnce('late', { due, voters: [a.name] }, () => {}));
    expect(await settle(...jobs)).toEqual(['no-majority', 'no-majority', 'NOT_RUNNING']);
  });

  test('a loop of runOnce calls yields while a singleton stops', async () => {
    const { a, settle, sleep, world } = await fleet();
    a.singleton('s', { start() {}, stop: () => sleep('a', 3000) });
    await world.run(10_000);
    const left = a.leave();
    let turns = 0;
    const loop = async (): Promise<void> => {
      while (a.phase === 'running' && ++turns < 1000)
        await a.runOnce('j', { due: a.wallMs + 60_000 }, () => {});
    };
    await settle(loop(), left);
    expect(turns).toBeLessThanOrEqual(4);
  });
});

describe("before a framework's last hooks", () => {
  test('handlers finish, with their locks', async () => {
    const { a, c, settle, sleep, world } = await fleet();
    const order: string[] = [];
    a.receive('work', () => sleep('a', 2000).then(() => a.lock('l', () => order.push('lock'))));
    const call = c.send(a.name, 'work', null, LONG);
    await world.run(100);
    await settle(
      call,
      departureOf(a)!.leave(async () => void order.push('hooks')),
    );
    expect(order).toEqual(['lock', 'hooks']);
  });

  test('slow hooks let the node serve its keys again', async () => {
    const { a, c, keyOf, settle, sleep, world } = await fleet();
    void c.send(a.name, 'slow', 1000);
    await world.run(100);
    void departureOf(a)!.leave(() => sleep('a', 60_000));
    await world.run(100);
    const refused = [c.send(a.name, 'slow', 1), c.ring('r').send(keyOf(a), 'slow', 1)];
    expect(await settle(...refused)).toEqual(['MEMBER_LEAVING', 'a']);
  });
});
