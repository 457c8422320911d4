import { expect, onTestFinished, test, vi } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { withCode } from '../../../../test/support/with-code.ts';
import { Phases } from '../../../membership/list/phases.ts';
import { pair } from '../../../../test/calls/send-pair.ts';

const MIB = 2 ** 20;

test('the sender gets the result, also from its own handler', async () => {
  const { a, b, settle } = await pair();
  a.receive('who', async ({ from, leftMs }) => [from, leftMs]);
  expect(
    await settle(a.send('b', 'echo', { x: 1 }), a.send(b.self, 'echo'), a.send('a', 'who')),
  ).toEqual([{ x: 1 }, undefined, ['a', 5000]]);
});

test('1 MiB arrives whole, before a later small message', async () => {
  const { a, settle, got } = await pair();
  const bytes = Uint8Array.from({ length: MIB }, (_, i) => i % 251);
  const [large] = await settle(a.send('b', 'echo', bytes), a.send('b', 'echo', 2));
  expect(Buffer.compare(large as Uint8Array, bytes)).toBe(0);
  expect(got[1]).toBe(2);
});

test('each failure has its code', async () => {
  const { a, b, settle, world } = await pair();
  b.receive('throw', () => {
    throw new Error('out of ink');
  });
  b.receive('large', () => new Uint8Array(MIB + 1));
  for (const [code, send] of [
    ['NO_SUCH_MEMBER', () => a.send('z', 'echo')],
    ['NO_SUCH_MEMBER', () => a.send(undefined, 'echo')],
    ['NO_HANDLER', () => a.send('c', 'echo')],
    ['HANDLER_FAILED', () => a.send('b', 'throw')],
    ['SEND_TIMEOUT', () => a.send('b', 'hang')],
    ['MESSAGE_TOO_LARGE', () => a.send('b', 'large')],
    ['MESSAGE_TOO_LARGE', () => a.send('b', 'echo', new Uint8Array(MIB + 1))],
    ['VALUE_UNUSABLE', () => a.send('b', 'echo', new Map())],
    ['BAD_OPTION', () => a.send('b', '')],
    ['BAD_OPTION', () => a.send('b', 'echo', 1, { timeoutMs: NaN })],
    ['BAD_OPTION', () => a.send('b', 'echo', 1, { timeout: 1 } as never)],
  ] as const)
    expect(await settle(send())).toEqual([code]);
  await expect(world.until(a.send('b', 'throw'))).rejects.toThrow(
    withCode('HANDLER_FAILED', 'out of ink'),
  );
  expect(() => b.receive('echo', vi.fn())).toThrow(withCode('HANDLER_TAKEN', '"echo"'));
  await world.run(300); // Acknowledgements are delayed.
  const open = [a, b]
    .flatMap((node) => node.counters().resources)
    .filter(({ what }) => what.endsWith(' messages'));
  expect(open.map(({ count }) => count)).toEqual(Array(12).fill(0));
});

test('a crashed member is unreachable before it is declared dead', async () => {
  const { a, settle, world } = await pair();
  await settle(a.send('b', 'echo'));
  world.crash('b');
  expect(await settle(a.send('b', 'echo'))).toEqual(['MEMBER_UNREACHABLE']);
  expect(a.members.size).toBe(3);
});

test.each([
  ['b', 'MEMBER_UNREACHABLE'],
  ['a', 'NOT_RUNNING'],
] as const)('a request ends when %s leaves', async (name, code) => {
  const { a, nodes, settle, world } = await pair();
  const reply = a.send('b', 'hang', 0, { timeoutMs: 60_000 }).catch(({ code }) => code);
  await world.run(100);
  void nodes[name].leave();
  expect(await settle(reply)).toEqual([code]);
});

test('messages that were sent before leave() arrive', async () => {
  const { a, settle, world, got } = await pair();
  world.apply({ type: 'bandwidth', node: 'a', bitsPerSecond: 4_000_000 });
  await settle(a.send('b', 'echo', new Uint8Array(MIB)), a.leave());
  expect(got).toHaveLength(1);
});

test('messages outlast a partition that breaks the connection, unless they expire', async () => {
  const { world, nodes, settle } = await worldCluster(['a', 'b'], { preset: 'wan' });
  const got: unknown[] = [];
  nodes.b.receive('note', ({ payload }) => got.push(payload));
  const send = (n: number, timeoutMs: number) => nodes.a.send('b', 'note', n, { timeoutMs });
  await settle(send(1, 1000));
  world.partition([['a']]);
  world.schedule({ atMs: world.elapsedMs + 15_000, type: 'heal' });
  const [before, expiring, after] = [send(2, 60_000), send(3, 1000), send(4, 60_000)];
  expect(await settle(expiring, before, after)).toEqual(['SEND_TIMEOUT', 2, 3]);
  expect(got).toEqual([1, 2, 4]);
});

test('a member that TCP does not reach opens the connection itself', async () => {
  const { a, nodes, settle, world } = await pair();
  world.apply({ type: 'tcp-port', node: 'c', is: 'rejects' });
  world.restart('c');
  await world.run(120_000);
  nodes.c.receive('ping', () => 'pong');
  expect(a.members.get('c')?.streams).toBe('no');
  expect(await settle(a.send('c', 'ping'))).toEqual(['pong']);
});

test('a silent member fills only its own queue', async () => {
  const { a, settle, world } = await pair();
  world.pause('c');
  const sends = Array.from({ length: 32 }, () => a.send('c', 'echo', new Uint8Array(MIB)));
  const results = await settle(sends.pop()!, a.send('b', 'echo', 1));
  expect(results).toEqual(['QUEUE_FULL', 1]);
});

test('leave() waits for a running handler', async () => {
  const { a, b, settle, world } = await pair();
  b.receive('slow', async () => {
    void b.leave();
    return new Promise((resolve) => world.at(world.elapsedMs + 3000, () => resolve('done')));
  });
  expect(await settle(a.send('b', 'slow'))).toEqual(['done']);
});

test('a leaving member finishes its handlers, and starts no new one', async () => {
  const { a, b, settle, world } = await pair();
  let finish = (): void => {};
  const started: unknown[] = [];
  b.receive('work', async ({ payload }) => {
    started.push(payload);
    await new Promise<void>((resolve) => (finish = resolve));
    return 'done';
  });
  const first = a.send('b', 'work', 1);
  await world.run(100);
  void b.leave();
  expect(await settle(a.send('b', 'work', 2))).toEqual(['MEMBER_LEAVING']);
  finish();
  expect([await settle(first), started]).toEqual([['done'], [1]]);
});

test('a refusal and the reply of a running handler need no announcement', async () => {
  const lost = vi.spyOn(Phases.prototype, 'apply').mockImplementation(() => {});
  onTestFinished(() => lost.mockRestore());
  const { a, b, got, settle, sleep, world } = await pair();
  b.receive('slow', async () => (await sleep('b', 500), 'done'));
  const running = a.send('b', 'slow');
  await world.run(100);
  void b.leave();
  expect(await settle(running, a.send('b', 'echo', 1))).toEqual(['done', 'MEMBER_LEAVING']);
  expect(got).toEqual([]);
});

test('the time that a message has waited at a blocked member is not left', async () => {
  const { a, b, settle, world } = await pair();
  b.receive('left', ({ leftMs }) => leftMs);
  await settle(a.send('b', 'echo'));
  world.apply({ type: 'pause', node: 'b' });
  const left = a.send<number>('b', 'left', 0, { timeoutMs: 3000 });
  await world.run(900);
  world.apply({ type: 'resume', node: 'b' });
  expect((await settle(left))[0]).toBeCloseTo(2100, -2);
});

test('notify keeps its order with send, and names the members that it skips', async () => {
  const { a, c, got, settle } = await pair();
  c.receive('echo', ({ payload }) => void got.push(`c ${JSON.stringify(payload)}`));
  expect(a.notify(['b', c.self, 'nobody'], 'echo', 1)).toEqual(['nobody']);
  const reply = a.send('b', 'echo', 2);
  expect(a.notify('b', 'echo', 3)).toEqual([]);
  await settle(reply, a.send('b', 'echo', 4), a.send('c', 'echo', 5));
  expect(got.filter((each) => typeof each === 'number')).toEqual([1, 2, 3, 4]);
  expect(got.filter((each) => typeof each === 'string')).toEqual(['c 1', 'c 5']);
  expect(() => a.notify(undefined as never, 'echo')).toThrow(withCode('NO_SUCH_MEMBER'));
});
