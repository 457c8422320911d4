/** What a program sees of a referee that works, fails or loses its record. */
import { expect, test, vi } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { lockCluster } from '../../test/support/world-cluster.ts';
import { UsageError } from '../core/index.ts';
import { memoryReferee } from '../sim/testing/memory-referee.ts';
import { World } from '../sim/testing/world.ts';
import type { Referee } from './options/referee.ts';

const forever = () => new Promise<never>(() => {});
const down = async () => Promise.reject(new Error('connect ECONNREFUSED'));

async function watched() {
  const referee = memoryReferee();
  const calls = { read: vi.spyOn(referee, 'read'), replace: vi.spyOn(referee, 'replace') };
  return { ...(await lockCluster('referee', { referee })), ...calls, referee };
}

test('a cluster that has stopped using locks sends nothing for them', async () => {
  const { nodes, read, replace, settle, world } = await watched();
  await settle(...Object.values(nodes).map((node) => node.lock('x', () => {})));
  await world.run(20_000);
  const before = [read.mock.calls.length, replace.mock.calls.length];
  await world.run(300_000);
  expect([read.mock.calls.length, replace.mock.calls.length]).toEqual(before);
  expect(nodes.a.lockStatus).toMatchObject({ state: 'ready', referee: true, voters: [] });
});

test('thousands of locks cost the referee a write a second', async () => {
  const { nodes, replace, world } = await watched();
  let granted = 0;
  const loop = async (node: 'b' | 'c') => {
    for (let i = 0; ; i++) await nodes[node].lock(`${node}/${i}`, () => granted++);
  };
  nodes.a.singleton('leads', forever);
  await world.run(100);
  for (const node of ['b', 'c'] as const) void loop(node);
  await world.run(100);
  replace.mockClear();
  await world.until(() => granted > 3000);
  expect(replace.mock.calls.length).toBeLessThan(2 + world.elapsedMs / 1000 - 20);
});

test('a process that does not reach the leader gets no lock, and says whom it saw', async () => {
  const { nodes, warnings, world } = await watched();
  nodes.a.singleton('one', forever);
  await world.run(1000);
  world.partition([['b']], { mode: 'reject' });
  const cause = new RegExp(`names a at ${nodes.a.self.address} as the leader.*check`);
  await expect(
    world.until(nodes.b.lock('one', { timeoutMs: 60_000 }, forever), 70_000),
  ).rejects.toThrow(withCode('LOCK_TIMEOUT', cause));
  expect(warnings).toContainEqual(expect.stringMatching(cause));
});

test.each([
  ['is down', down, /ECONNREFUSED/],
  ['hangs', forever, /no answer within 5 s/],
])('holders stop while the referee %s, and locks return after it', async (_, fail, cause) => {
  const { nodes, read, replace, warnings, world } = await watched();
  const reason = nodes.a.lock('x', ({ signal }) => {
    return new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason)));
  });
  await world.run(1000);
  for (const method of [read, replace]) method.mockImplementation(fail);
  expect(await world.until(reason, 10_000)).toMatchObject({ code: 'LOCK_LOST' });
  expect(nodes.a.lockStatus).toMatchObject({ state: 'blocked', why: expect.stringMatching(cause) });
  expect(warnings).toContainEqual(expect.stringContaining('REFEREE_FAILED'));
  for (const method of [read, replace]) method.mockReset();
  expect(
    await world.until(
      nodes.b.lock('x', () => 'again'),
      7000,
    ),
  ).toBe('again');
});

test.each(['damaged', 'restored'])('a record that is %s gives no second holder', async (how) => {
  const { nodes, referee, warnings, world } = await watched();
  const request = { cluster: 'default', signal: new AbortController().signal };
  const backup = (await referee.read(request)).record!.text;
  nodes.a.singleton('one', forever);
  const second = vi.fn<() => void>();
  await world.run(1000);
  void nodes.b.lock('one', second);
  await world.run(1000);
  const { version } = (await referee.read(request)).record!;
  await referee.replace({ ...request, version, text: how === 'damaged' ? '{"format":' : backup });
  await world.run(1100);
  expect(await world.until(nodes.c.lock('other', () => 'granted'))).toBe('granted');
  await world.run(30_000);
  expect(second).not.toHaveBeenCalled();
  expect(warnings).toContainEqual(expect.stringContaining('restoring it from a backup'));
});

test('a restore that only a holder can reveal gives a warning', async () => {
  const { nodes, referee, warnings, world } = await watched();
  const request = { cluster: 'default', signal: new AbortController().signal };
  const { text } = (await referee.read(request)).record!;
  nodes.a.singleton('one', forever);
  await world.run(1100);
  const { version } = (await referee.read(request)).record!;
  await referee.replace({ ...request, version, text });
  await world.until(nodes.c.lock('other', () => {}));
  await world.run(2000);
  expect(warnings).toEqual([expect.stringContaining('restoring it from a backup')]);
});

test('a script that blocks under a lock and then leaves makes no later process wait', async () => {
  const world = new World();
  let isSlow = false;
  const list = ({ address }: { address: string }) =>
    isSlow ? forever() : Object.assign([address], { isRefereed: true });
  const options = { referee: memoryReferee(), seeds: Object.assign(list, { expiryMs: 30_000 }) };
  const steps: string[] = [];
  world.start('script', async ({ joinCluster, sleep }) => {
    const cluster = await joinCluster(options);
    await cluster.lock('migrations', { leaseMs: 60_000 }, () => (steps.push('holds'), sleep(10)));
    await cluster.leave();
    steps.push('has left');
  });
  await world.until(() => steps.length === 1);
  // Its list is too old afterwards, which must not look like a process without the referee.
  isSlow = true;
  world.pause('script');
  await world.run(14_000);
  world.resume('script');
  await world.until(() => steps.length === 2);
  isSlow = false;
  world.start('server', async ({ joinCluster }) => {
    const cluster = await joinCluster(options);
    steps.push('has joined');
    await cluster.lock('migrations', () => steps.push('next'));
  });
  await world.until(() => steps.length > 2);
  await world.run(100);
  expect(steps).toEqual(['holds', 'has left', 'has joined', 'next']);
});

test.each([1000, 60_000])('a long lease passes on after a block and a cut of %d ms', async (ms) => {
  const world = new World();
  const addresses = new Set<string>();
  const list = ({ address }: { address: string }) =>
    Object.assign([...addresses.add(address)], { isRefereed: true });
  const options = { referee: memoryReferee(), seeds: Object.assign(list, { expiryMs: 30_000 }) };
  const steps: string[] = [];
  world.start('script', async ({ joinCluster, sleep }) => {
    const cluster = await joinCluster(options);
    await cluster.lock(
      'migrations',
      { leaseMs: 300_000 },
      () => (steps.push('holds'), sleep(5000)),
    );
    if (ms < 5000) await cluster.leave();
  });
  await world.until(() => steps.length === 1);
  world.start('server', async ({ joinCluster }) => {
    await (await joinCluster(options)).lock('migrations', () => steps.push('next'));
  });
  await world.run(3000);
  // Its entry in the list expires meanwhile, and the server takes the record.
  world.pause('script');
  await world.run(30_000);
  world.partition([['script'], ['server']]);
  world.resume('script');
  await world.run(ms);
  world.heal();
  await world.run(5000);
  expect(steps).toEqual(['holds', 'next']);
});

test('a clock that is ahead is named, and stops no later job', async () => {
  const store = memoryReferee();
  let wallMs = (): number => 0;
  const referee: Referee = {
    read: async (request) => ({ ...(await store.read(request)), wallMs: wallMs() || undefined }),
    replace: async (change) => ({
      ...(await store.replace(change)),
      wallMs: wallMs() || undefined,
    }),
  };
  const { nodes, settle, warnings, world } = await lockCluster('referee', { referee });
  wallMs = () => nodes.c.wallMs;
  world.wallJump('a', 600_000);
  const job = (node: 'a' | 'b') =>
    nodes[node].runOnce(node, { due: nodes[node].wallMs, timeoutMs: 5000 }, () => {});
  expect(await settle(job('a'))).toEqual(['no-majority']);
  expect(warnings).toContainEqual(expect.stringMatching(/clock is over 59\d s ahead/));
  await world.run(30_000);
  expect(await settle(job('b'))).toEqual(['ran']);
});

test.each([
  ['is down', down, 10_000, /ECONNREFUSED/],
  ['refuses', async () => Promise.reject(new UsageError('REFEREE_FAILED', 'no right')), 0, /right/],
  ['answers nonsense', async () => 'record', 0, /returned an invalid result/],
])('a join fails with the cause if the referee %s', async (_, read, afterMs, cause) => {
  const world = new World();
  const referee = { read, replace: read } as unknown as Referee;
  let error: unknown;
  world.start('a', ({ joinCluster }) =>
    joinCluster({ name: 'a', referee }).catch((thrown: unknown) => (error = thrown)),
  );
  await world.until(() => error !== undefined);
  expect(error).toMatchObject({ code: 'REFEREE_FAILED', message: expect.stringMatching(cause) });
  expect(Math.floor(world.elapsedMs / 10_000) * 10_000).toBe(afterMs);
});
