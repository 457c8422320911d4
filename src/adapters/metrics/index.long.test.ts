import { AsyncLocalStorage } from 'node:async_hooks';
import { channel, subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, onTestFinished, test, vi } from 'vitest';
import { expectSoon } from '../../../test/adapters/web-servers.ts';
import { withCode } from '../../../test/support/with-code.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { SILENT } from '../../core/logger.ts';
import { joinCluster } from '../../live/join-cluster.ts';
import { PeerGroup } from '../peer-group.ts';
import { routeHandlers } from '../routes/cluster-routes.ts';
import { createMetrics, type Metrics } from './index.ts';

async function start(name: string, seed?: Cluster): Promise<Cluster> {
  const seeds = seed ? [seed.self.address] : [];
  const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
  onTestFinished(() => cluster.leave());
  return cluster;
}

async function lines(metrics: Metrics, prefix: string): Promise<string[]> {
  return (await metrics.text()).split('\n').filter((line) => line.startsWith(prefix));
}

test('locks, singletons and jobs are counted by result, without their names', async () => {
  const cluster = await joinCluster({
    cluster: `metrics-${process.pid}`,
    oneMachine: true,
    logger: SILENT,
  });
  onTestFinished(() => cluster.leave());
  const fail = () => Promise.reject(new Error('no'));
  await cluster.lock('mine', async () => cluster.lock('mine', { ifAvailable: true }, fail));
  const release = await new Promise<(value: 0) => void>(
    (held) => void cluster.lock('mine', () => new Promise(held)),
  );
  await expect(cluster.lock('mine', { timeoutMs: 1 }, fail)).rejects.toThrow(
    withCode('LOCK_TIMEOUT'),
  );
  release(0);
  const due = Date.now();
  for (let i = 0; i < 3; i++) await cluster.runOnce('mine/1', { due }, () => {});
  await expect(cluster.runOnce('mine/2', { due }, fail)).rejects.toThrow('no');
  await cluster.runOnce('mine/3', { due: due - 600_000 }, fail);
  const overrun = cluster.lock('mine', { leaseMs: 1000 }, async ({ signal, remainingMs }) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, remainingMs + 1100);
    await expectSoon(() => signal.aborted).toBe(true);
  });
  await expect(overrun).rejects.toThrow(withCode('LOCK_LOST'));
  cluster.singleton('mine', {
    start: vi.fn<() => unknown>().mockImplementationOnce(fail),
    stop: () => {},
  });
  const metrics = createMetrics(cluster);
  await expectSoon(() => lines(metrics, 'hearsay_singleton')).toEqual([
    'hearsay_singletons_running 1',
    'hearsay_singleton_failures_total 1',
  ]);
  const text = await metrics.text();
  expect(text.match(/^hearsay_(lock_\w+(total|count)|jobs).*/gm)).toEqual([
    'hearsay_lock_calls_total{result="granted"} 3',
    'hearsay_lock_calls_total{result="busy"} 1',
    'hearsay_lock_calls_total{result="timeout"} 1',
    'hearsay_lock_wait_seconds_count 3',
    'hearsay_lock_losses_total 1',
    'hearsay_lock_overruns_total 1',
    'hearsay_jobs_total{result="ran"} 1',
    'hearsay_jobs_total{result="failed"} 1',
    'hearsay_jobs_total{result="elsewhere"} 2',
    'hearsay_jobs_total{result="skipped"} 1',
    'hearsay_jobs_running 0',
  ]);
  expect(text).not.toContain('mine');
});

test('service calls are counted while they run or wait, and traced once each', async () => {
  const traced = vi.fn<() => unknown>();
  subscribe('tracing:hearsay:send:asyncEnd', traced);
  onTestFinished(() => void unsubscribe('tracing:hearsay:send:asyncEnd', traced));
  const a = await start('a');
  const b = await start('b', a);
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => (finish = resolve));
  b.services.serve('work', () => finished, { concurrency: 2 });
  await expectSoon(() => a.services.list('work')).toHaveLength(1);
  const calls = [1, 2, 3].map(() => a.services.send('work', 0, { timeoutMs: 60_000 }));
  await expectSoon(() => lines(createMetrics(b), 'hearsay_service_calls')).toEqual([
    'hearsay_service_calls_running{service="work"} 2',
    'hearsay_service_calls_waiting{service="work"} 0',
  ]);
  expect(await lines(createMetrics(a), 'hearsay_service_calls')).toEqual([
    'hearsay_service_calls_waiting{service="work"} 1',
  ]);
  finish();
  await Promise.all(calls);
  expect(await lines(createMetrics(a), 'hearsay_service_wait_seconds_count')).toEqual([
    'hearsay_service_wait_seconds_count 3',
  ]);
  const trace = [{ node: 'a', name: 'work', to: 'b' }, expect.any(String)];
  expect(traced.mock.calls).toMatchObject([trace, trace, trace]);
});

test('a stream runs inside the trace of its call, and counts until its last item', async () => {
  const store = new AsyncLocalStorage<string>();
  const started = channel('tracing:hearsay:receive:start');
  started.bindStore(store, (call) => (call as { name: string }).name);
  onTestFinished(() => void started.unbindStore(store));
  const a = await start('a');
  const b = await start('b', a);
  b.services.serve('write', async function* () {
    yield store.getStore();
    yield* await lines(createMetrics(b), 'hearsay_service_calls_running');
    yield store.getStore();
  });
  const items: unknown[] = [];
  for await (const item of a.services.stream('write', 0, { timeoutMs: 60_000 })) items.push(item);
  expect(items).toEqual(['write', 'hearsay_service_calls_running{service="write"} 1', 'write']);
});

test('each member of a group answers for it, and its messages are not traced', async () => {
  const traced = vi.fn<() => unknown>();
  subscribe('tracing:hearsay:send:asyncEnd', traced);
  onTestFinished(() => void unsubscribe('tracing:hearsay:send:asyncEnd', traced));
  const a = await start('a');
  const [b, c] = [await start('b"$&', a), await start('c', a)];
  createMetrics(c, { group: 'other' });
  for (const metrics of [a, b].map((each) => createMetrics(each, { group: 'web' }))) {
    await expectSoon(() => lines(metrics, 'hearsay_node_joined')).toEqual([
      'hearsay_node_joined{member="a"} 1',
      'hearsay_node_joined{member="b\\"$&"} 1',
    ]);
  }
  await a.send('c', 'own').catch(() => {});
  expect(traced.mock.calls).toMatchObject([
    [{ node: 'a', to: 'c', error: { code: 'NO_HANDLER' } }, expect.any(String)],
  ]);
  await a.leave();
  expect(await lines(createMetrics(a, { group: 'web' }), 'hearsay_node_joined')).toEqual([
    'hearsay_node_joined{member="a"} 0',
  ]);
});

test.each([
  ['hangs', new Promise(() => {})],
  ['has no metrics', null],
  ['has no list', { hearsay_node_info: 1 }],
  ['adds a line', { hearsay_node_info: [], hearsay_node_ready: ['hearsay_node_ready 1\nup 0'] }],
  [
    'has too many',
    { hearsay_node_info: [], hearsay_node_ready: Array(2000).fill('hearsay_node_ready 1') },
  ],
])('a member that %s is shown as down', async (_, reply) => {
  const a = await start('a');
  const listener = { added: () => {}, removed: () => {}, received: () => reply };
  new PeerGroup(await start('b', a), 'metrics', 'web', listener).open();
  const metrics = createMetrics(a, { group: 'web' });
  await expectSoon(async () => (await metrics.text()).match(/.*member="b".*/g)).toEqual([
    'hearsay_member_up{member="b"} 0',
  ]);
});

test('wrong options and a missing await are refused', async () => {
  const a = await start('a');
  for (const metrics of ['yes', null, { group: true }, { group: '' }, { grup: 'web' }])
    expect(() => routeHandlers(a, { metrics } as never)).toThrow(withCode('BAD_OPTION', 'metrics'));
  await expect(createMetrics(a).text(Promise.resolve('') as never)).rejects.toThrow(
    withCode('BAD_OPTION'),
  );
});
