/** What all methods of a cluster do about wrong use and failures. */
import { expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';
import { withCode } from '../../test/support/with-code.ts';
import { SILENT } from '../core/logger.ts';
import type { Cluster } from './cluster.ts';

async function pair() {
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => warnings.push(text) };
  const all = await worldCluster(['a', 'b'], { logger });
  warnings.length = 0;
  return { ...all, ...all.nodes, warnings };
}

const wrong = { mispelt: 1 } as never;
const traced = { origin: 'a', nodeId: '0123456789abcdef', seq: 1, topic: 't' };

test.each<[string, (cluster: Cluster) => unknown]>([
  ['publish', (cluster) => cluster.topic('t').publish(1, wrong)],
  ['topic.on', (cluster) => cluster.topic('t').on(() => {}, wrong)],
  ['topic.events', (cluster) => cluster.topic('t').events(wrong)],
  ['query', (cluster) => cluster.query('q', 1, wrong)],
  ['trace', (cluster) => cluster.trace(traced, wrong)],
  ['events', (cluster) => cluster.events(wrong)],
  ['join', (cluster) => cluster.join(wrong)],
  ['state.watch', (cluster) => cluster.state.watch('', wrong)],
  ['map.watch', (cluster) => cluster.map.watch('', wrong)],
])('%s refuses an unknown option', async (what, call) => {
  const { a } = await pair();
  const use = async () => call(a);
  await expect(use()).rejects.toThrow(withCode('BAD_OPTION', new RegExp(`^${what}: .*mispelt`)));
});

test('calls that return a promise reject for an unknown option, instead of throwing', async () => {
  const { a, settle } = await pair();
  const calls = [a.topic('t').publish(1, wrong), a.trace(traced, wrong), a.join(wrong)];
  expect(await settle(...calls)).toEqual(['BAD_OPTION', 'BAD_OPTION', 'BAD_OPTION']);
});

test('watch refuses a listener in place of its options', async () => {
  const { a } = await pair();
  expect(() => a.map.watch('a', (() => {}) as never)).toThrow(withCode('BAD_OPTION', 'for await'));
});

test('known options are accepted without a warning', async () => {
  const { a, settle, warnings } = await pair();
  a.topic('t').on(() => {}, { replay: true });
  a.topic('t').events({ replay: true, bufferMax: 1 });
  a.events({ bufferMax: 1 });
  a.map.watch('', { present: true, bufferMax: 1 });
  const { signal } = new AbortController();
  a.query('q', 1, { where: {}, names: ['b'], timeoutMs: 10, limit: 1, signal });
  await settle(
    a.topic('t').publish(1, { key: 'k', trace: true }),
    a.trace(traced, { timeoutMs: 10 }),
    a.join({ seeds: [], timeoutMs: 10, retry: false, keepSeeds: true, signal }),
  );
  expect(warnings).toEqual([]);
});

test('a handler cannot have a reserved name', async () => {
  const { a } = await pair();
  expect(() => a.receive('hearsay:x', () => 7)).toThrow(withCode('BAD_OPTION', 'reserved'));
});

test('a query refuses a filter that is not a set of tags', async () => {
  const { a } = await pair();
  for (const where of [
    { tags: { role: 'db' }, zone: 'a' },
    { role: undefined },
    'db',
    null,
  ] as never[])
    expect(() => a.query('q', 1, { where })).toThrow(withCode('BAD_OPTION', "{ role: 'db' }"));
});

test('tags that are set while a node joins reach the members', async () => {
  const { a, b, settle, world } = await pair();
  await settle(a.leave());
  const joined = a.join();
  expect(a.phase).toBe('joining');
  expect(() => a.setTags({ x: 1 } as never)).toThrow(withCode('BAD_OPTION'));
  a.setTags({ role: 'db' });
  await settle(joined);
  await world.run(1000);
  expect(b.members.get('a')?.tags).toEqual({ role: 'db' });
});

test.each<[string, (cluster: Cluster) => unknown]>([
  ['NO_SUCH_MEMBER', (cluster) => cluster.send('nobody', 'order')],
  ['NO_HANDLER', (cluster) => cluster.send('b', 'order')],
  ['KEY_UNUSABLE', (cluster) => cluster.state.set('', 1)],
  ['KEY_UNUSABLE', (cluster) => cluster.map.set('', 1)],
  ['WRITE_TIMEOUT', (cluster) => cluster.map.set('k', 1, { replicas: 5, timeoutMs: 10 })],
  ['EVENT_TOO_LARGE', (cluster) => cluster.topic('t').publish(new Uint8Array(2 ** 20 + 1))],
  ['JOB_TOO_OLD', (cluster) => cluster.runOnce('k', { due: 0, voters: ['a'] }, () => {})],
  ['JOIN_TIMEOUT', (cluster) => cluster.join({ seeds: ['10.99.0.1:1'], timeoutMs: 10 })],
  ['BAD_OPTION', (cluster) => cluster.setTags({ x: 1 } as never)],
])('the stack of %s names the caller', async (code, call) => {
  const { a, settle } = await pair();
  const checkout = async () => call(a);
  const [error] = await settle(checkout().catch((thrown: Error) => thrown));
  expect(error).toMatchObject({ code, stack: expect.stringContaining('at checkout') });
  expect((error as Error).stack).toContain((error as Error).message);
});

test('an error of a job keeps its own stack', async () => {
  const { a, settle } = await pair();
  const report = async () => a.send('nobody', 'order');
  const job = a.runOnce('k', { due: a.wallMs, voters: ['a'] }, report);
  expect(await settle(job.catch(({ stack }) => stack))).toEqual([
    expect.stringContaining('at report'),
  ]);
});

test.each([
  ['ENOENT', 'ENOENT'],
  [404, 404],
  ['x'.repeat(200), undefined],
  [{}, undefined],
])('the sender learns the code of an error in a handler: %#', async (code, arrives) => {
  const { a, b, settle } = await pair();
  const fail = () => {
    throw Object.assign(new Error('€'.repeat(1000)), { code });
  };
  b.receive('fail', fail);
  b.answer('fail', fail);
  const [sent, asked] = await settle(
    a.send('b', 'fail').catch((error) => [error.code, error.cause.code]),
    a.query('fail', 1, { names: ['b'] }).next(),
  );
  expect(sent).toEqual(['HANDLER_FAILED', arrives]);
  expect(asked).toHaveProperty('value.error', {
    why: 'failed',
    text: `${'€'.repeat(300)}…`,
    code: arrives,
  });
});

test('a topic has no event names: its listener comes first', async () => {
  const { a } = await pair();
  const listen = () => a.topic('t').on('message' as never, (() => {}) as never);
  expect(listen).toThrow(withCode('BAD_OPTION', /^topic.on: .*listener/));
});

test('a listener of a topic that throws fails a simulated world', async () => {
  const { a, settle } = await pair();
  const bug = new Error('bug');
  a.topic('t').on(() => Promise.reject(bug));
  await expect(settle(a.topic('t').publish(1), a.query('q').result)).rejects.toMatchObject({
    cause: bug,
  });
});

test('a topic cannot be a pattern', async () => {
  const { a } = await pair();
  expect(() => a.topic('orders.*')).toThrow(withCode('BAD_TOPIC', 'wildcard'));
});

test('a prefix may end in a wildcard, and no prefix or number makes a read throw', async () => {
  const { a, settle, warnings } = await pair();
  const watches = [a.state.watch('flags/*'), a.everywhere.watch('flags/*')];
  for (const key of ['other', 'flags/x', 'flags/*', '42']) a.state.set(key, 1);
  expect([...a.state.keys('flags/*')].sort()).toEqual(['flags/*', 'flags/x']);
  expect([...a.state.keys('flags/**')]).toEqual(['flags/*']);
  expect([...a.everywhere.entries('flags*')]).toHaveLength(2);
  const first = { value: { key: 'flags/x' } };
  expect(await settle(...watches.map((one) => one.next()))).toMatchObject([first, first]);
  expect(a.state.get(42 as never)).toBe(1);
  expect(warnings).toEqual([]);
  expect([...a.state.keys('*/x')]).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('only a wildcard at the end')]);
});

test('a delete with a second key fails, and deletes nothing', async () => {
  const { a, settle } = await pair();
  a.state.set('a', 1);
  await settle(a.map.set('a', 1));
  expect(() => a.state.delete('a', 'b' as never)).toThrow(withCode('BAD_OPTION', 'separately'));
  expect(await settle(a.map.delete('a', 'b' as never))).toEqual(['BAD_OPTION']);
  expect([a.state.has('a'), a.map.has('a')]).toEqual([true, true]);
});

test.each([[['k']], [new Set(['k'])], [new Map([['name', 'k']])]])(
  'a delete can be the callback of forEach: %o',
  async (keys) => {
    const { a, settle } = await pair();
    const cache = a.cache('c');
    a.state.set('k', 1);
    await settle(a.map.set('k', 1), cache.set('k', 1));
    const calls: Promise<unknown>[] = [];
    for (const one of [a.state, a.map, cache] as { delete(...given: unknown[]): unknown }[])
      keys.forEach((...given: unknown[]) => calls.push(Promise.resolve(one.delete(...given))));
    await settle(...calls);
    expect([a.state.get('k'), a.map.get('k'), ...(await settle(cache.get('k')))]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  },
);

test('an invalidation by pattern rejects, but a key or tag may contain a star', async () => {
  const { a, settle, warnings } = await pair();
  const cache = a.cache('c');
  await settle(cache.set('user:1:name', 1, { tags: ['shop:1'] }), cache.set('user:*', 1));
  expect(await settle(cache.delete('user:*'))).toMatchObject([{ found: true }]);
  const patterns = ['user:*', 'user:*:name', '*'].map((pattern) => cache.delete(pattern));
  expect(new Set(await settle(...patterns, cache.deleteByTag('shop*')))).toEqual(
    new Set(['KEY_UNUSABLE']),
  );
  await settle(cache.delete('SELECT * FROM users'), cache.get('user:*'));
  expect(await settle(cache.delete('user:*:age'))).toMatchObject([{ found: false }]);
  expect(warnings).toEqual([]);
});

test('an invalidation by pattern rejects in a guest, which holds no entry', async () => {
  const { a, settle, world } = await pair();
  const cache = a.cache('c');
  await settle(cache.set('user:1', 1, { tags: ['shop:1'] }), cache.set('item:1', 1));
  await settle(cache.set('item:*', 1));
  let guest: Cluster | undefined;
  world.start('script', async (io) => {
    guest = await io.joinCluster({ name: 'script', seeds: ['a'], guest: true });
  });
  await world.until(() => guest !== undefined);
  const own = guest!.cache('c');
  const calls = [own.delete('user:*'), own.deleteByTag('shop:*'), own.delete('item:*')];
  expect(await settle(...calls, own.delete('none:*'))).toMatchObject([
    'KEY_UNUSABLE',
    'KEY_UNUSABLE',
    { found: true },
    { found: false },
  ]);
});

test.each(['state', 'map'] as const)(
  'a delete by pattern fails in the %s, but a key may contain a star',
  async (name) => {
    const { a, settle } = await pair();
    const store = a[name] as Cluster['map'];
    const remove = async (key: string) => store.delete(key, {}).then(() => 'done');
    await settle(store.set('flags/x/on', 1, {}), store.set('flags/*', 1, {}));
    expect(await settle(remove('flags/*'), remove('none/*'))).toEqual(['done', 'done']);
    const plain = async () => store.delete('flags/*');
    const calls = [plain(), ...['flags/*', 'flags/*/on', '*'].map(remove)];
    expect(await settle(...calls)).toEqual(Array(4).fill('KEY_UNUSABLE'));
    expect([...store.keys()]).toEqual(['flags/x/on']);
  },
);

test('a promise as a value is refused with the missing word', async () => {
  const { a } = await pair();
  const set = () => a.state.set('k', { user: Promise.resolve(1) });
  expect(set).toThrow(withCode('VALUE_UNUSABLE', 'await'));
});
