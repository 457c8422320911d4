/** Services, rings and calls together, while members leave or freeze. */
import { expect, test } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { worldCluster } from '../../test/support/world-cluster.ts';

/** The workers `a` and `b` sleep for as long as a call asks. `key` belongs to `a`. */
async function workers() {
  const all = await worldCluster(['a', 'b', 'caller', 'd']);
  const { nodes, sleep, world } = all;
  const runs: string[] = [];
  for (const name of ['a', 'b'] as const) {
    nodes[name].receive<{ ms: number }>('work', async ({ payload: { ms } }) => {
      runs.push(`${name} starts ${ms}`);
      await sleep(name, ms);
      runs.push(`${name} ends ${ms}`);
      return name;
    });
    nodes[name].services.offer('work', { port: 0 }).setLoad(name === 'a' ? 0 : 5);
    nodes[name].setTags({ role: 'worker' });
  }
  await world.run(2000);
  const { services } = nodes.caller;
  const ring = nodes.caller.ring('jobs', { where: { role: 'worker' } });
  const key = Array.from('abcdefghijk').find((each) => ring.ownerOf(each)?.name === 'a')!;
  const picks = (options = {}) =>
    [
      ...new Set(
        Array.from({ length: 200 }, () => services.pick('work', options)?.member ?? 'none'),
      ),
    ].sort();
  /** Lets a worker start to leave while it handles a call. */
  const leaveDuring = async (ms: number, name: 'a' | 'b' = 'a') => {
    world.at(
      world.elapsedMs,
      () => void nodes.caller.send(name, 'work', { ms }, { timeoutMs: 60_000 }).catch(() => {}),
    );
    await world.run(50);
    void nodes[name].leave();
    await world.run(450);
  };
  const warnings = () => world.log.filter(({ text }) => text.includes('still running'));
  return { ...all, key, leaveDuring, picks, ring, runs, services, warnings };
}

test("port 0 is the member's own, and `send` says how to call an instance", async () => {
  const { nodes, services, settle } = await workers();
  const [instance] = services.list('work');
  expect(instance!.address).toBe(nodes.a.self.address);
  expect(() => nodes.caller.notify(instance as never, 'work')).toThrow(
    withCode('NO_SUCH_MEMBER', 'instance.member'),
  );
  expect(await settle(nodes.caller.send(instance!.member, 'work', { ms: 1 }))).toEqual(['a']);
});

test('a leaving member drops out of services until it joins again', async () => {
  const { key, leaveDuring, nodes, picks, ring, settle, warnings, world } = await workers();
  await leaveDuring(4000);
  expect([picks(), ring.ownerOf(key)?.name]).toEqual([['b'], 'a']);
  expect(await settle(nodes.a.leave())).toEqual([{ reason: 'left' }]);
  await settle(nodes.a.join());
  await world.run(2000);
  expect([picks(), warnings()]).toEqual([['a', 'b'], []]);
});

test('a quick leave writes nothing', async () => {
  const { nodes, picks, world } = await workers();
  await world.stop('a');
  expect([picks(), nodes.a.state.has('hearsay/services/work')]).toEqual([['b'], true]);
});

test('`pick` skips excluded instances, and takes a suspect only as a last resort', async () => {
  const { key, nodes, picks, ring, services, world } = await workers();
  const [a, b] = services.list('work');
  expect([picks({ exclude: [{ ...a }] }), picks({ exclude: new Set([a, b]) })]).toEqual([
    ['b'],
    ['none'],
  ]);
  for (const exclude of ['a', ['a'], a, [undefined], null])
    expect(() => picks({ exclude })).toThrow(withCode('BAD_OPTION', 'exclude'));
  world.pause('a');
  await world.until(() => nodes.caller.members.get('a')?.status === 'suspect');
  expect([picks(), picks({ exclude: [b] })]).toEqual([['b'], ['a']]);
  expect([services.list('work').length, ring.ownerOf(key)?.name]).toEqual([2, 'a']);
});

test('calls by key wait for the next owner, in order and with their original payload', async () => {
  const { key, leaveDuring, ring, runs, settle } = await workers();
  await leaveDuring(4000);
  const payload = { ms: 10 };
  const first = ring.send(key, 'work', payload);
  payload.ms = 20;
  expect(await settle(first, ring.send(key, 'work', payload))).toEqual(['b', 'b']);
  expect(runs.slice(0, 4)).toEqual(['a starts 4000', 'a ends 4000', 'b starts 10', 'b starts 20']);
});

test('the default timeout covers a slow call after the wait for a slow one', async () => {
  const { key, leaveDuring, ring, settle } = await workers();
  await leaveDuring(4000);
  expect(await settle(ring.send(key, 'work', { ms: 4000 }))).toEqual(['b']);
});

test('a call that may have run is not repeated', async () => {
  const { key, ring, runs, settle, world } = await workers();
  world.at(world.elapsedMs + 100, () => world.crash('a'));
  expect(await settle(ring.send(key, 'work', { ms: 1000 }))).toEqual(['MEMBER_UNREACHABLE']);
  expect(runs).toEqual(['a starts 1000']);
});

type Workers = Awaited<ReturnType<typeof workers>>;

test.for<[string, string, (all: Workers) => unknown]>([
  ['its time runs out', 'MEMBER_LEAVING', () => {}],
  ['the leaving owner crashes', 'b', ({ world }) => world.crash('a')],
  ['the caller leaves', 'NOT_RUNNING', ({ nodes }) => nodes.caller.leave()],
])('a waiting call ends if %s', async ([, expected, act]) => {
  const all = await workers();
  await all.leaveDuring(4900);
  all.world.at(all.world.elapsedMs + 100, () => void act(all));
  const call = all.ring.send(all.key, 'work', { ms: 1 }, { timeoutMs: 3000 });
  expect(await all.settle(call)).toEqual([expected]);
});

test('nothing hangs if every worker leaves', async () => {
  const { key, leaveDuring, picks, ring, settle } = await workers();
  await leaveDuring(2000);
  await leaveDuring(3000, 'b');
  expect(picks()).toEqual(['none']);
  expect(await settle(ring.send(key, 'work', { ms: 1 }))).toEqual(['NO_SUCH_MEMBER']);
});

test.each([5100, 1e9])('`leave()` warns if it cuts off a handler that takes %i ms', async (ms) => {
  const { leaveDuring, warnings, world } = await workers();
  await leaveDuring(ms);
  await world.stop('a');
  expect(warnings()).toMatchObject([{ by: 'a', level: 'warn' }]);
});

test('`world.stop` is a clean exit, and refuses a paused process', async () => {
  const { nodes, world } = await workers();
  await world.stop('a', 'b');
  await world.stop('a');
  expect(
    nodes.d.members
      .all()
      .map(({ status }) => status)
      .sort(),
  ).toEqual(['alive', 'alive', 'left', 'left']);
  world.pause('d');
  await expect(world.stop('d')).rejects.toThrow(withCode('BAD_OPTION', 'paused'));
});
