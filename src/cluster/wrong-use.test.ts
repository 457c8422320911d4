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
  ['query: where', (cluster) => cluster.query('q', 1, { where: wrong })],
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
  a.query('q', 1, { where: { tags: {} }, names: ['b'], timeoutMs: 10, limit: 1, signal });
  await settle(
    a.topic('t').publish(1, { key: 'k', trace: true }),
    a.trace(traced, { timeoutMs: 10 }),
    a.join({ seeds: [], timeoutMs: 10, retry: false, keepSeeds: true, signal }),
  );
  expect(warnings).toEqual([]);
});

test('a handler with a reserved name works, with a warning', async () => {
  const { a, b, settle, warnings } = await pair();
  b.receive('hearsay:x', () => 7);
  expect(await settle(a.send('b', 'hearsay:x'))).toEqual([7]);
  expect(warnings).toEqual([expect.stringMatching(/^receive: .*hearsay:/)]);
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

test.each<[string, (cluster: Cluster) => unknown]>([
  ['topic: * is not', (cluster) => cluster.topic('orders.*').on(() => {})],
  ['cache.delete: * is not', (cluster) => cluster.cache('c').delete('user:*:name')],
  ['map: * is not', ({ map }) => [...map.keys('flags*')]],
  ['state: * is not', ({ state }) => state.watch('*')],
  ['everywhere: * is not', ({ everywhere }) => [...everywhere.entries('online/*')]],
  ['map: keys cannot be numbers', ({ map }) => map.get(42 as never)],
  ['map.delete: only the first', ({ map }) => map.delete('a', 'b' as never)],
  ['state.delete: only the first', ({ state }) => state.delete('a', 'b' as never)],
])('a habit from Redis gives one warning: %s', async (start, call) => {
  const { a, settle, warnings } = await pair();
  const use = async () => void (await call(a));
  expect(await settle(use(), use())).toEqual([undefined, undefined]);
  expect(warnings).toEqual([expect.stringContaining(start)]);
});

test('calls that only resemble those habits give no warning', async () => {
  const { a, settle, warnings } = await pair();
  await settle(a.cache('c').delete('SELECT * FROM users'), a.map.delete('a', 'a' as never));
  expect(warnings).toEqual([]);
});

test('a promise as a value is refused with the missing word', async () => {
  const { a } = await pair();
  const set = () => a.state.set('k', { user: Promise.resolve(1) });
  expect(set).toThrow(withCode('VALUE_UNUSABLE', 'await'));
});
