/** Every listener, handler and iterator ends by a signal, and every handle by `using`. */
import { getEventListeners } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import { withCode } from '../../test/support/with-code.ts';
import { lockCluster, worldCluster } from '../../test/support/world-cluster.ts';
import type { SubscribeOptions } from '../membership/api/subscription.ts';
import type { Cluster } from './cluster.ts';

type Open = (node: Cluster, options: SubscribeOptions) => AsyncIterator<unknown> & Disposable;
/** Returns a function that removes the listener without the signal. */
type Listen = (node: Cluster, listener: () => void, options: SubscribeOptions) => () => unknown;

const ITERATORS = Object.entries<Open>({
  events: (node, options) => node.events(options),
  topic: (node, options) => node.topic('t').events({ ...options, replay: true }),
  map: (node, options) => node.map.watch('', options),
  state: (node, options) => node.stateOf('b').watch('', options),
  everywhere: (node, options) => node.everywhere.watch('', options),
  services: (node, options) => node.services.watch('s', options),
});

const LISTENERS = Object.entries<Listen>({
  topic: (node, listener, options) => node.topic('t').on(listener, options),
  'closed topic': (node, listener, options) => {
    const topic = node.topic('t');
    topic.on(listener, options);
    return () => topic.close();
  },
  receive: (node, listener, options) => node.receive('m', listener, options),
  answer: (node, listener, options) => node.answer('q', listener, options),
  on: (node, listener, options) => {
    node.on('map-changed', listener, options);
    return () => node.off('map-changed', listener);
  },
  once: (node, listener, options) => {
    node.once('map-changed', listener, options);
    return () => {};
  },
  members: ({ members }, listener, options) => {
    members.on('change', listener, options);
    return () => members.off('change', listener);
  },
  ring: (node, listener, options) => {
    const ring = node.ring('r').on('moved', listener, options);
    return () => ring.off('moved', listener);
  },
});

const DONE = { done: true, value: undefined };

async function setUp() {
  const { world, nodes } = await worldCluster(['a', 'b']);
  const { a, b } = nodes;
  const controller = new AbortController();
  const { signal } = controller;
  const causeEvents = async () => {
    void b.topic('t').publish(1);
    void b.map.set('k', 1);
    b.state.set('k', 1);
    b.notify('a', 'm');
    b.query('q');
    await world.run(1000);
    void b.leave();
    await world.run(10_000);
  };
  const onSignal = () => getEventListeners(signal, 'abort').length;
  return { world, a, controller, signal, causeEvents, onSignal };
}

describe.for(ITERATORS)('the iterator of %s', ([, open]) => {
  test('ends at the abort, whether it waits, has unread items or starts later', async () => {
    const { world, a, controller, signal, causeEvents, onSignal } = await setUp();
    const [read, unread] = [open(a, { signal }), open(a, { signal })];
    await causeEvents();
    const reads = Array.from({ length: 20 }, () => read.next());
    controller.abort();
    expect(await world.until(reads[0]!)).toMatchObject({ done: false });
    for (const next of [reads.at(-1)!, unread.next(), open(a, { signal }).next()])
      expect(await world.until(next)).toEqual(DONE);
    expect(onSignal()).toBe(0);
  });

  test('leaves the signal when it is disposed, and when the node leaves', async () => {
    const { world, a, signal, onSignal } = await setUp();
    {
      using _ = open(a, { signal });
      expect(onSignal()).toBe(1);
    }
    expect(onSignal()).toBe(0);
    for (let i = 0; i < 20; i++) open(a, { signal });
    expect(onSignal()).toBe(1);
    await world.until(a.leave());
    expect(onSignal()).toBe(0);
  });
});

describe.for(LISTENERS)('the listener of %s', ([, listen]) => {
  test('is not called after an abort, or with a wrong signal', async () => {
    const { a, controller, signal, causeEvents, onSignal } = await setUp();
    const listener = vi.fn<() => void>();
    listen(a, listener, { signal });
    controller.abort();
    listen(a, listener, { signal });
    for (const wrong of [{ signal: controller }, signal])
      expect(() => listen(a, listener, wrong as never)).toThrow(withCode('BAD_OPTION', 'signal'));
    await causeEvents();
    expect([listener.mock.calls.length, onSignal()]).toEqual([0, 0]);
  });

  test('is called until it is removed, and then leaves the signal', async () => {
    const { a, signal, causeEvents, onSignal } = await setUp();
    const listener = vi.fn<() => void>();
    const remove = listen(a, listener, { signal });
    await causeEvents();
    remove();
    expect([listener.mock.calls.length, onSignal()]).toEqual([1, 0]);
  });
});

test('an abort during an event removes only the registration with that signal', async () => {
  const { a, controller, signal, causeEvents } = await setUp();
  const listener = vi.fn<() => void>();
  a.on('map-changed', () => controller.abort());
  a.on('map-changed', listener, { signal }).on('map-changed', listener);
  await causeEvents();
  expect(listener).toHaveBeenCalledTimes(1);
});

test('`using` ends a topic, a handler, an offer and a query', async () => {
  const { world, a, causeEvents } = await setUp();
  const listener = vi.fn<() => void>();
  const answers = a.query('q');
  {
    using topic = a.topic('t');
    topic.on(listener);
  }
  const handler = a.receive('m', listener) as unknown as Disposable;
  const offer = a.services.offer('s', { port: 80 });
  expect(a.services.all()).toHaveLength(1);
  for (const handle of [handler, offer, answers]) {
    using _ = handle;
  }
  await causeEvents();
  expect([listener.mock.calls, a.services.all()]).toEqual([[], []]);
  expect(await world.until(answers.result)).toMatchObject({ why: 'cancelled' });
});

test('`await using` stops a singleton and waits for it', async () => {
  const { world, nodes, settle, sleep } = await lockCluster('voters');
  const singleton = nodes.a.singleton('s', { start: () => {}, stop: () => sleep('a', 100) });
  await world.until(() => singleton.isRunning);
  const use = async () => {
    await using _ = singleton;
  };
  expect(await settle(use().then(() => singleton.isRunning))).toEqual([false]);
});

test('calls of lock share one listener on their signal, so Node.js does not warn', async () => {
  const { world, a, controller, signal, onSignal } = await setUp();
  const calls = Array.from({ length: 20 }, async (_, i) =>
    a.lock(`account/${i}`, { signal }, () => {}).catch(({ code }) => code),
  );
  expect(onSignal()).toBe(1);
  controller.abort();
  expect(new Set(await world.until(Promise.all(calls)))).toEqual(new Set(['ABORTED']));
  expect(onSignal()).toBe(0);
});
