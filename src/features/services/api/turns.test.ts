/** `onePerKey`, declines and the details of errors. The call search tests them under faults. */
import { describe, expect, test } from 'vitest';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import { Declined } from '../../kit/declined.ts';
import type { ServiceMessage } from '../../kit/received-message.ts';

type Name = 'a' | 'b';
type Failure = Error & { code: string; cause: Error };
type Handler = (message: ServiceMessage<number[]>, name: Name) => unknown;

async function chats(workers: Name[] = ['a']) {
  const all = await worldCluster(['g', 'h', ...workers]);
  const { nodes, sleep, world } = all;
  const log: string[] = [];
  const serve = async (handler: Handler, options = {}) => {
    for (const name of workers)
      nodes[name].services.serve<number[]>('chat', (message) => handler(message, name), options);
    await world.run(1000);
  };
  const talk: Handler = async ({ key, payload: [id, ms] }, name) => {
    log.push(`${key} ${id} starts`);
    await sleep(name, ms!);
    log.push(`${key} ${id} ends`);
  };
  const errorOf = (call: Promise<unknown>) =>
    world.until(call.catch((error) => error) as Promise<Failure>);
  return { ...all, errorOf, log, serve, talk };
}

describe('onePerKey', () => {
  test('turns run in order, and leave their slots to other keys', async () => {
    const { log, nodes, serve, settle, talk } = await chats();
    await serve(talk, { concurrency: 2, onePerKey: true });
    const send = (key: string, id: number, ms: number) =>
      nodes.g.services.send('chat', [id, ms], { key });
    await settle(send('k', 1, 1000), send('k', 2, 10), send('k', 3, 10), send('x', 4, 10));
    expect(log.join(', ')).toBe(
      'k 1 starts, x 4 starts, x 4 ends, k 1 ends, k 2 starts, k 2 ends, k 3 starts, k 3 ends',
    );
    expect(nodes.g.services.list('chat')).toMatchObject([{ onePerKey: true }]);
  });

  test.for([
    ['g', /earlier calls with its key were still open after 1000 ms, so no handler ran/],
    ['h', /a declined it: an earlier call with its key was still running/],
  ] as const)('a turn of %s that waits in vain names the cause', async ([caller, text]) => {
    const { errorOf, log, nodes, serve, talk, world } = await chats();
    await serve(talk, { concurrency: 2, onePerKey: true });
    void nodes.g.services.send('chat', [1, 5000], { key: 'k' });
    await world.run(100);
    const late = nodes[caller].services.send('chat', [2, 0], { key: 'k', timeoutMs: 1000 });
    expect(await errorOf(late)).toMatchObject({
      code: 'QUEUE_FULL',
      message: expect.stringMatching(text),
    });
    await world.run(6000);
    expect(log).toEqual(['k 1 starts', 'k 1 ends']);
  });

  test('a handler that calls itself with its own key fails at once', async () => {
    const { errorOf, nodes, serve } = await chats();
    const again: Handler = ({ key, signal }) => nodes.a.services.send('chat', 0, { key, signal });
    await serve(again, { concurrency: 2, onePerKey: true });
    const { cause } = await errorOf(nodes.g.services.send('chat', 0, { key: 'k' }));
    expect(cause).toMatchObject({ code: 'BAD_OPTION', message: expect.stringMatching(/own key/) });
  });

  test('the longest key arrives unchanged, and a longer one is refused', async () => {
    const { nodes, serve, settle } = await chats();
    await serve(({ key }) => key);
    const key = '\ud800'.repeat(16_384);
    const send = (own: string) => nodes.g.services.send('chat', 0, { key: own });
    expect(await settle(send(key), send(`${key}x`), send(''))).toEqual([key, 'BAD_OPTION', '']);
  });
});

describe('Declined', () => {
  test('a call goes to another instance, with or without a key', async () => {
    const { nodes, serve, settle } = await chats(['a', 'b']);
    await serve((_, name) => (name === 'a' ? Promise.reject(new Declined('429')) : name));
    const keys = [undefined, undefined, ...'cdefghij'];
    const results = await settle(...keys.map((key) => nodes.g.services.send('chat', 0, { key })));
    expect(new Set(results)).toEqual(new Set(['b']));
  });

  test.for([
    [undefined, 4],
    [Number.NaN, 4],
    [1333.3, 3],
    [2000, 2],
    [Infinity, 1],
  ] as const)(
    'with retryAfterMs %s, one instance gets %i attempts',
    async ([retryAfterMs, count]) => {
      const { errorOf, log, nodes, serve } = await chats();
      await serve(() => Promise.reject(new Declined(`no ${log.push('')}`, { retryAfterMs })));
      const { code, message } = await errorOf(
        nodes.g.services.send('chat', 0, { timeoutMs: 3500 }),
      );
      expect([code, log.length]).toEqual(['QUEUE_FULL', count]);
      expect(message).toContain(`a declined it: no ${count}`);
    },
  );

  test('a call returns to the owner of its key while the second choice is busy', async () => {
    const { log, nodes, serve, settle, sleep } = await chats(['a', 'b']);
    await serve(({ payload: [ms = 0] }, name) => {
      if (ms === 0 && log.push(name) === 1) throw new Declined('429', { retryAfterMs: 500 });
      return sleep(name, ms).then(() => name);
    });
    const send = (key: string, ms: number) => nodes.g.services.send('chat', [ms], { key });
    const keys = [...'cdefghij'];
    const owners = await settle(...keys.map((key) => send(key, 1)));
    void send(keys[owners.indexOf('b')]!, 60_000).catch(() => {});
    expect(await settle(send(keys[owners.indexOf('a')]!, 0))).toEqual(['a']);
  });

  test("another library's error of that name is a failure", async () => {
    const { nodes, serve, settle } = await chats();
    await serve(() => Promise.reject({ name: 'Declined', message: 'card', retryAfterMs: 1 }));
    expect(await settle(nodes.g.services.send('chat'))).toEqual(['HANDLER_FAILED']);
  });
});

test.for([
  [{ field: 'n' }, { field: 'n' }],
  ['x'.repeat(5000), undefined],
  [new Map(), undefined],
])('an error keeps its status, and data that is small JSON (%#)', async ([data, kept]) => {
  const { errorOf, nodes, serve } = await chats();
  await serve(() => Promise.reject(Object.assign(new Error('no'), { code: 7, status: 422, data })));
  nodes.h.receive('relay', () => nodes.h.services.send('chat'));
  const { cause } = await errorOf(nodes.g.send('h', 'relay'));
  expect(cause).toEqual({ message: expect.any(String), code: 7, status: 422, data: kept });
});

test('an error whose `data` throws keeps its message', async () => {
  const { errorOf, nodes, serve } = await chats();
  const get = () => JSON.parse('');
  await serve(() => Promise.reject(Object.defineProperty(new Error('no'), 'data', { get })));
  expect((await errorOf(nodes.g.services.send('chat'))).cause.message).toBe('no');
});
