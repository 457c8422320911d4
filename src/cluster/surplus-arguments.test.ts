/** Finds the public methods by reflection, so that a new one is tested without an edit here. */
import { beforeAll, expect, test } from 'vitest';
import { worldCluster } from '../../test/support/world-cluster.ts';
import { withCode } from '../../test/support/with-code.ts';
import type { Cluster } from './cluster.ts';

type Methods = Record<string, (...given: unknown[]) => unknown>;

/** Marked `@internal` or `private`. */
const INTERNAL = [
  'cluster.noteWrite',
  ...['onChange', 'handleLeave', 'report', 'all'].map((name) => `services.${name}`),
  ...['getToFill', 'setToFill', 'deleteAs'].map((name) => `cache.${name}`),
  'topic.publishConfirmed',
];

let a: Cluster;
let settle: (...calls: Promise<unknown>[]) => Promise<unknown[]>;

beforeAll(async () => {
  const all = await worldCluster(['a']);
  [a, settle] = [all.nodes.a, all.settle];
});

function* methodNamesOf(object: object): Generator<string> {
  const prototype = Object.getPrototypeOf(object) as object;
  if (prototype === Object.prototype) return;
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    if (typeof value === 'function' && name !== 'constructor') yield name;
  yield* methodNamesOf(prototype);
}

test('every public method refuses surplus arguments', async () => {
  const fields = Object.entries(a).filter(([, field]) => typeof field === 'object');
  const returned = { cache: a.cache('c'), ring: a.ring('r'), topic: a.topic('t') };
  const objects = Object.entries({ cluster: a, stateOf: a.stateOf('a'), ...returned });
  const messages = new Map<string, unknown>();
  for (const [label, object] of [...objects, ...fields] as [string, Methods][]) {
    for (const name of methodNamesOf(object)) {
      if (INTERNAL.includes(`${label}.${name}`)) continue;
      const call = async () => object[name]!('a', 'b', 'c', 'd', 'e');
      const [message] = await settle(call().catch((error: Error) => error.message));
      messages.set(`${label}.${name}`, message);
    }
  }
  expect(messages.size).toBeGreaterThan(80);
  expect([...messages].filter(([, text]) => !/too many arguments/.test(String(text)))).toEqual([]);
});

test('a surplus argument throws or rejects, like the other errors of its method', async () => {
  const [cluster, cache, map] = [a, a.cache('c'), a.map] as unknown as Methods[];
  const offer = a.services.offer('s', { port: 1 }) as unknown as Methods;
  const refusal = withCode('BAD_OPTION', 'call it as topic(name)');
  expect(() => cluster!['topic']!('m', () => {})).toThrow(refusal);
  expect(() => cluster!['topic']!('m', { replay: true })).toThrow(refusal);
  expect(() => map!['get']!('count', 0)).toThrow(withCode('BAD_OPTION'));
  expect(() => offer['update']!({}, { weight: 2 })).toThrow(withCode('BAD_OPTION'));
  const calls = [
    cache!['get']!('k', () => 5),
    cache!['delete']!(1, 2),
    cache!['delete']!('a', 'b', ['c']),
    cache!['clear']!('user:1', 0, ['user:1']),
    map!['delete']!('k', () => {}),
    cluster!['leave']!({ timeoutMs: 1 }),
  ] as Promise<unknown>[];
  expect(new Set(await settle(...calls))).toEqual(new Set(['BAD_OPTION']));
  expect(map!['get']!('count', undefined)).toBeUndefined();
});

test('a method can be the callback of map, and a delete that of an iterator', async () => {
  const cache = a.cache('c');
  await settle(a.map.set('k', 1), cache.set('k', 2));
  expect(['k', 'none'].map(a.map.get.bind(a.map))).toEqual([1, undefined]);
  expect(await settle(...['k'].map(cache.get.bind(cache)))).toEqual([2]);
  const remove: (key: string) => Promise<void> = a.map.delete.bind(a.map);
  await settle(...a.map.keys().map(remove));
  expect(a.map.size).toBe(0);
});

test('an array is a payload where a method takes one', async () => {
  a.receive('echo', ({ payload }) => payload);
  expect(await settle(a.send('a', 'echo', ['x']))).toEqual([['x']]);
});

test('leave can be the listener of a signal', async () => {
  const all = await worldCluster(['a']);
  await all.settle(Reflect.apply(all.nodes.a.leave.bind(all.nodes.a), null, ['SIGTERM', 15]));
  expect(all.nodes.a.phase).toBe('stopped');
});

test('members.where refuses a value that no tag can have', () => {
  for (const version of [2, true, undefined])
    expect(() => a.members.where({ version } as never)).toThrow(withCode('BAD_OPTION', 'string'));
});
