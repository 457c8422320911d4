/** `lock` and `singleton` on the whole protocol, with voters and with a referee. */
import { describe, expect, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { lockCluster } from '../../../../test/support/world-cluster.ts';
import { memoryReferee, type Cluster } from '../../../entries/testing.ts';
import { GUEST_TAG } from '../../../membership/members/guest.ts';
import { LONG_LOCKS_MAX } from '../contract/limits.ts';
import type { Lease } from './lock-queue.ts';

const forever = () => new Promise<never>(() => {});

test.each([
  ['a', 1000],
  ['b', 3000],
  ['observer', 1000],
  ['observer', 3000],
] as const)('%s lists locks each %i ms, and nobody writes to the referee', async (name, ms) => {
  const referee = memoryReferee();
  const replace = vi.spyOn(referee, 'replace');
  const { nodes, settle, world } = await lockCluster('referee', { referee });
  const tags = { [GUEST_TAG]: 'observer' };
  let observer!: Cluster;
  world.start('observer', async ({ joinCluster }) => {
    observer = await joinCluster({ referee, seeds: () => ['a'], tags });
  });
  await world.run(5000);
  const viewer = { ...nodes, observer }[name];
  const look = async (): Promise<void> => {
    for (let passedMs = 0; passedMs < 30_000; passedMs += ms) {
      expect(await settle(viewer.locks())).toEqual([[]]);
      await world.run(ms);
    }
  };
  await settle(nodes.a.lock('x', () => {}));
  await look();
  expect(replace).toHaveBeenCalled();
  replace.mockClear();
  await look();
  expect(replace).toHaveBeenCalledTimes(0);
  void nodes.c.lock('y', forever);
  await world.run(1000);
  expect(await settle(viewer.locks())).toMatchObject([[{ name: 'y', holder: nodes.c.name }]]);
});

describe.each(['voters', 'referee'] as const)('with %s', (decider) => {
  test('300 transfers that each lock two accounts finish', async () => {
    const { nodes, settle } = await lockCluster(decider);
    const { a, b } = nodes;
    const nested = Array.from({ length: 300 }, (_, i) =>
      a.lock(`account/${2 * i}`, () => a.lock(`account/${2 * i + 1}`, () => 'done')),
    );
    const results = await settle(
      ...nested,
      b.lock('migrations', () => 'done'),
    );
    expect(new Set(results)).toEqual(new Set(['done']));
  });

  test('a jump of the wall clock ends the leases of that machine, as a pause does', async () => {
    const { nodes, settle, world } = await lockCluster(decider);
    const leases: Lease[] = [];
    const hold = (lease: Lease): Promise<void> => {
      leases.push(lease);
      return new Promise((end) => lease.signal.addEventListener('abort', () => end()));
    };
    await settle(nodes.a.lock('first', () => {}));
    nodes.b.lock('x', hold).catch(() => {});
    nodes.b.singleton('s', hold);
    await world.until(() => leases.length === 2);
    for (const name of ['a', 'c']) world.wallJump(name, 60_000);
    world.wallJump('b', 2000);
    await world.run(30_000);
    expect(leases.map(({ signal }) => signal.aborted)).toEqual([false, false]);
    world.wallJump('b', 58_000);
    expect(leases.map(({ remainingMs }) => remainingMs)).toEqual([0, 0]);
    await world.until(() => leases.length === 3);
    expect(leases.map(({ signal }) => signal.reason?.code)).toEqual([
      'LOCK_LOST',
      'LOCK_LOST',
      undefined,
    ]);
  });

  test('a long lease of a crashed leader is shown, and its waiter is told how long', async () => {
    const { nodes, settle, warnings, world } = await lockCluster(decider);
    await settle(nodes.a.lock('first', () => {}));
    const leader = Object.entries(nodes).find(
      ([, { name }]) => name === nodes.a.lockStatus.leader,
    )!;
    const other = Object.values(nodes).find((node) => node !== leader[1])!;
    void leader[1].lock('migrations', { leaseMs: 300_000 }, forever);
    await world.run(2000);
    world.crash(leader[0]);
    void other.lock('migrations', () => {});
    await world.run(20_000);
    expect(await settle(other.locks())).toMatchObject([
      [{ name: 'migrations', token: 0, waiters: [other.name] }],
    ]);
    expect(warnings.filter((text) => text.includes('reserved'))).toEqual([
      expect.stringMatching(/"migrations" is reserved for up to another 3\d\d s/),
    ]);
  });

  test('a singleton reports an error of its stop, but not the abort itself', async () => {
    const { nodes, settle, warnings, world } = await lockCluster(decider);
    const failing = nodes.a.singleton('x', {
      start() {},
      stop: () => Promise.reject(Error('full')),
    });
    const aborted = nodes.a.singleton('y', ({ signal }) => {
      return new Promise((_, reject) =>
        signal.addEventListener('abort', () => reject(signal.reason)),
      );
    });
    await world.run(2000);
    await settle(failing.stop(), aborted.stop());
    expect(warnings).toEqual([expect.stringMatching(/"x" threw while stopping.*: full/)]);
    expect(() => nodes.a.singleton('z', { start() {}, stop() {}, leaseMs: 5 })).toThrow(
      withCode('BAD_OPTION'),
    );
  });

  test('calls with several names in any order exclude each other, and all finish', async () => {
    const { nodes, settle, sleep } = await lockCluster(decider);
    const inUse = new Set<string>();
    const calls = Array.from({ length: 120 }, (_, i) => {
      const names = [`${i % 5}`, `${(i * 3 + 1) % 7}`, `${i % 5}`];
      const node = Object.values(nodes)[i % 3]!;
      return node.lock(names, async () => {
        const wasFree = names.every((name) => !inUse.has(name));
        for (const name of names) inUse.add(name);
        await sleep(node.name, 5);
        for (const name of names) inUse.delete(name);
        return wasFree;
      });
    });
    expect(new Set(await settle(...calls))).toEqual(new Set([true]));
  });

  test('a call with several names does not starve beside calls for each', async () => {
    const { nodes, world, sleep } = await lockCluster(decider);
    const hammer = async (node: 'a' | 'b', name: string) => {
      for (;;) await nodes[node].lock(name, () => sleep(node, 30));
    };
    for (const name of ['x', 'y']) for (const node of ['a', 'b'] as const) void hammer(node, name);
    await world.run(1000);
    expect(
      await world.until(
        nodes.c.lock(['x', 'y'], () => 'both'),
        500,
      ),
    ).toBe('both');
  });

  test('a long lease outlasts a pause, and the default one is lost', async () => {
    const { nodes, settle, sleep, world } = await lockCluster(decider);
    const order: string[] = [];
    const work = (name: string) => async () => void (await sleep(name[0]!, 1000), order.push(name));
    const calls = [
      nodes.a.lock('long', { leaseMs: 30_000 }, work('a long')),
      nodes.a.lock('x', work('a x')),
    ];
    await world.run(500);
    world.pause('a');
    calls.push(nodes.b.lock('long', work('b long')), nodes.b.lock('x', work('b x')));
    await world.run(25_000);
    world.resume('a');
    expect(await settle(...calls)).toEqual([undefined, 'LOCK_LOST', undefined, undefined]);
    expect(order).toEqual(['b x', 'a long', 'a x', 'b long']);
  });

  test('locks that are lost together are each named, up to a limit', async () => {
    const { nodes, settle, sleep, warnings, world } = await lockCluster(decider);
    const calls = Array.from({ length: 30 }, (_, i) =>
      nodes.a.lock(`${i}`, () => sleep('a', 1000)),
    );
    await world.run(500);
    world.pause('a');
    await world.run(25_000);
    world.resume('a');
    await settle(...calls);
    expect(new Set(warnings.filter((text) => text.includes('not be renewed'))).size).toBe(10);
    expect(warnings.filter((text) => text.includes('more locks'))).toHaveLength(1);
  });

  test('a function that runs past its `leaseMs` rejects with its result', async () => {
    const { nodes, sleep, world } = await lockCluster(decider);
    const work = () => sleep('a', 1000).then(() => 42);
    const late = nodes.a.lock('x', { leaseMs: 2000 }, work).catch((error: unknown) => error);
    await world.run(500);
    world.pause('a');
    await world.run(3000);
    world.resume('a');
    expect(await world.until(late)).toMatchObject({ code: 'LOCK_LOST', result: 42 });
    // Renewals keep even the shortest lease for any time.
    const patient = nodes.a.lock('x', { leaseMs: 1000 }, () => sleep('a', 60_000).then(() => 43));
    expect(await world.until(patient, 70_000)).toBe(43);
  });

  test('a caller that does not reach the leader gets its lock through a relay', async () => {
    const { nodes, world } = await lockCluster(decider);
    nodes.a.singleton('one', forever);
    await world.run(1000);
    const { leader } = nodes.a.lockStatus;
    const caller = Object.values(nodes).findLast(({ name }) => name !== leader)!;
    world.pairCut([[caller.name, leader!]]);
    await world.run(10_000);
    expect(
      await world.until(
        caller.lock('free', () => 'granted'),
        6000,
      ),
    ).toBe('granted');
  });

  test('the limit of long leases is named', async () => {
    const { nodes, world } = await lockCluster(decider);
    const options = { leaseMs: 3_600_000 };
    for (let i = 0; i < LONG_LOCKS_MAX; i++) void nodes.a.lock(`${i}`, options, forever);
    await world.run(1000);
    await expect(world.until(nodes.b.lock('x', options, forever), 100)).rejects.toThrow(
      withCode('TOO_MANY_LOCKS', `${LONG_LOCKS_MAX}`),
    );
    expect(await world.until(nodes.b.lock('x', { leaseMs: 60_000 }, () => 'ok'))).toBe('ok');
  });

  test('a singleton with start and stop runs in one place, and moves', async () => {
    const { nodes, warnings, world } = await lockCluster(decider);
    const steps: string[] = [];
    for (const node of [nodes.a, nodes.b]) {
      node.singleton('poll', {
        start: () => (steps.push(`start ${node.name}`), node.name),
        stop: (name) => steps.push(`stop ${name}`),
      });
      await world.run(5000);
    }
    await world.until(nodes.a.leave());
    await world.run(1000);
    expect([steps, warnings]).toEqual([['start a', 'stop a', 'start b'], []]);
  });
});

test('a list of locks that takes longer than the timeout arrives whole', async () => {
  const { nodes, world } = await lockCluster('referee');
  for (let i = 0; i < 20_000; i += 250) {
    void nodes.a.lock(
      Array.from({ length: 250 }, (_, k) => `order/${i + k}`),
      forever,
    );
  }
  await world.until(() => nodes.a.lockStatus.waiting === 0);
  world.schedule({
    atMs: world.elapsedMs,
    type: 'latency',
    latency: { type: 'constant', ms: 200 },
  });
  const startMs = world.elapsedMs;
  expect(await world.until(nodes.b.locks())).toHaveLength(20_000);
  expect(world.elapsedMs - startMs).toBeGreaterThan(3000);
});

test('a singleton whose function returns gives one warning', async () => {
  const { nodes, warnings, world } = await lockCluster('referee');
  nodes.a.singleton('poll', () => {});
  await world.run(10_000);
  expect(warnings).toEqual([expect.stringMatching(/"poll" returned.*start, stop/)]);
});

test.each([0, Number.NaN, -1, 30, Infinity, '5000'])('the lease %o is refused', async (leaseMs) => {
  const { nodes, settle } = await lockCluster('referee');
  expect(await settle(nodes.a.lock('x', { leaseMs: leaseMs as number }, () => {}))).toEqual([
    'BAD_OPTION',
  ]);
});

test.each([[[]], [['a', '']], [Array.from({ length: 257 }, (_, i) => `${i}`)]])(
  'a list of names that is empty, has an empty one or is too long is refused (%#)',
  async (names) => {
    const { nodes, settle } = await lockCluster('referee');
    expect(await settle(nodes.a.lock(names, () => {}))).toEqual(['BAD_OPTION']);
  },
);
