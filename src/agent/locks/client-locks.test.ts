/** Agent and client in virtual time, on a connection that can stall or break. */
import { setMaxListeners } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Lease } from '../../features/locks/api/lock-queue.ts';
import type { AgentConnection } from '../client/agent-connection.ts';
import type { LockRequest } from '../client/messages.ts';
import { RemoteLock } from '../client/remote-lock.ts';
import { ClientLocks, type ClientLock } from './client-locks.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());
const pass = async (ms: number) => void (await vi.advanceTimersByTimeAsync(ms));
const sleep = (ms: number) => new Promise((resolve) => ms < Infinity && setTimeout(resolve, ms));

/** Grants each lock at once, with leases of 9 s. */
class Setting {
  held = 0;
  readonly nodeLease = new AbortController();
  readonly locks = new ClientLocks({
    lock: async (_name: string, _options: object, run: (lease: Lease) => Promise<void>) => {
      this.held++;
      await run({ signal: this.nodeLease.signal, token: 7, remainingMs: 9000 });
      this.held--;
    },
  } as unknown as Pick<Cluster, 'lock'>);
  /** Delays of requests about leases, and of their answers. */
  delays = { request: 0, answer: 0 };
  call: ClientLock | undefined;

  /** Resolves to the lease of a client whose function never ends. */
  async hold(): Promise<Lease> {
    const connection = { url: 'test', events: this.#events.bind(this), request: this.#request };
    const lock = new RemoteLock(connection as unknown as AgentConnection, 'x');
    return new Promise((resolve) => {
      void lock.run('', {}, (lease) => new Promise(() => resolve(lease)));
    });
  }

  async *#events(_method: string, _route: string, { body }: { body: LockRequest }) {
    this.call = await this.locks.open('x', body);
    for await (const notice of this.call.notices()) {
      if (this.delays.answer > 0) await sleep(this.delays.answer);
      yield notice;
    }
  }

  readonly #request = async (_method: string, route: string) => {
    const { answer, request } = this.delays;
    if (request > 0) await sleep(request);
    const validForMs = this.locks.renew(route.split('/').at(-1)!);
    if (answer > 0) await sleep(answer);
    return { validForMs };
  };
}

test('a client that renews keeps its lock', async () => {
  const setting = new Setting();
  const lease = await setting.hold();
  setting.delays = { request: 2000, answer: 2000 };
  await pass(600_000);
  expect([lease.signal.aborted, setting.held]).toEqual([false, 1]);
});

test.each([
  ['the agent freezes', false],
  ['only the agent sees the end of the stream', true],
])('if %s, the client stops a second before the release', async (_, isClosed) => {
  const setting = new Setting();
  const lease = await setting.hold();
  setting.delays = { request: Infinity, answer: Infinity };
  if (isClosed) setting.call!.close();
  await pass(8999);
  expect([lease.signal.aborted, lease.remainingMs]).toEqual([false, 1]);
  await pass(1);
  expect(lease.signal.reason).toMatchObject({ code: 'LOCK_LOST' });
  await pass(999);
  expect(setting.held).toBe(1);
  await pass(1);
  expect(setting.held).toBe(0);
});

test('a late answer does not prolong a lease', async () => {
  const setting = new Setting();
  const lease = await setting.hold();
  setting.delays = { request: 0, answer: 5000 };
  await pass(1000);
  setting.delays = { request: Infinity, answer: Infinity };
  await pass(8999);
  expect(lease.signal.aborted).toBe(false);
  await pass(1);
  expect(lease.signal.aborted).toBe(true);
});

test('a client that vanished while it waited loses the lock', async () => {
  const setting = new Setting();
  const notices = (await setting.locks.open('x', { renews: true })).notices();
  await notices.next();
  await pass(10_000);
  expect((await notices.next()).value).toMatchObject({ type: 'lost', code: 'LOCK_LOST' });
  expect(setting.held).toBe(0);
});

test('a client without renewals keeps its lock, and gets a second to stop', async () => {
  const setting = new Setting();
  const call = await setting.locks.open('x', {});
  await pass(600_000);
  setting.nodeLease.abort();
  expect(() => setting.locks.renew(call.id)).toThrow(withCode('LOCK_LOST', 'ended'));
  await pass(999);
  expect(setting.held).toBe(1);
  await pass(1);
  expect(setting.held).toBe(0);
});

test('an agent takes 256 locks for its clients, and another one after a release', async () => {
  const setting = new Setting();
  const { locks } = setting;
  setMaxListeners(0, setting.nodeLease.signal); // Real leases have a signal each.
  const [first] = await Promise.all(Array.from({ length: 256 }, async () => locks.open('x', {})));
  await expect(locks.open('x', {})).rejects.toThrow(withCode('TOO_MANY_REQUESTS', '256'));
  expect(setting.held).toBe(256);
  expect([await locks.release(first!.id), await locks.release(first!.id)]).toEqual([true, false]);
  await locks.open('x', {});
});
