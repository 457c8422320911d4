import { expect, test, vi } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { worldCluster } from '../../../../test/support/world-cluster.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { SILENT } from '../../../core/logger.ts';

const ports = ({ services }: Cluster) => services.list('web').map(({ port }) => port);

test('a failed check, a crash and a withdrawal each remove an instance everywhere', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  const seen: string[] = [];
  world.start('reader', async () => {
    for await (const list of nodes.c.services.watch('web'))
      seen.push(list.map(({ port }) => port).join(''));
    seen.push('end');
  });
  let isUp = true;
  await world.run(100);
  const offer = nodes.a.services.offer('web', { port: 1, intervalMs: 500, check: () => isUp });
  expect(ports(nodes.a)).toEqual([]);
  for (const step of [
    () => nodes.b.services.offer('web', { port: 2 }),
    () => offer.setLoad(3),
    () => (isUp = false),
    () => (isUp = true),
    () => world.crash('b'),
    () => offer.withdraw(),
    () => void nodes.c.leave(),
  ]) {
    await world.run(600);
    step();
  }
  await world.run(5000);
  expect(seen).toEqual(['', '1', '12', '2', '12', '1', '', 'end']);
});

test('a watcher gets the instance of its own node back after a long sleep', async () => {
  const { nodes, world } = await worldCluster(['a', 'b'], { tuning: { tombstoneMs: 90_000 } });
  nodes.b.services.offer('web', { port: 1 });
  const seen: number[] = [];
  world.start('reader', async () => {
    for await (const list of nodes.b.services.watch('web')) seen.push(list.length);
  });
  await world.run(1000);
  world.apply({ type: 'pause', node: 'b' });
  await world.run(120_000);
  world.apply({ type: 'resume', node: 'b' });
  await world.run(10_000);
  expect(seen).toEqual([1, 0, 1]);
});

test('each change of health is one event, but a withdrawal and a leave are none', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd']);
  const seen: string[] = [];
  let failure: Error | undefined;
  nodes.b.services.offer('web', { port: 2 });
  nodes.d.services.offer('web', { port: 4 });
  await world.run(1000);
  const controller = new AbortController();
  for (const type of ['service-failed', 'service-healthy'] as const) {
    nodes.c.services.on(
      type,
      ({ instance: { port, why = 'passes' }, healthy }) =>
        seen.push(`${type} ${port}, ${healthy} left: ${why}`),
      { signal: controller.signal },
    );
  }
  const offer = nodes.a.services.offer('web', {
    port: 1,
    intervalMs: 500,
    check: () => failure ?? true,
  });
  for (const step of [
    () => offer.setLoad(3),
    () => (failure = new Error('password=abc')),
    () => (failure = new Error('another reason')),
    () => (failure = undefined),
    () => world.crash('b'),
    () => offer.withdraw(),
    () => void nodes.d.leave(),
    () => nodes.a.services.offer('db', { port: 5, check: () => false }),
    () => controller.abort(),
    () => nodes.a.services.offer('db', { port: 6 }),
  ]) {
    step();
    await world.run(5000);
  }
  expect(seen).toEqual([
    'service-healthy 1, 3 left: passes',
    'service-failed 1, 2 left: password=[hidden]',
    'service-healthy 1, 3 left: passes',
    'service-failed 2, 2 left: its member has failed',
    'service-failed 5, 0 left: the check returned false',
  ]);
  expect(() => nodes.c.services.on('web' as never, () => {})).toThrow(withCode('BAD_OPTION'));
});

test('a slow watcher gets only the latest list', async () => {
  const { nodes, settle } = await worldCluster(['a']);
  const lists = nodes.a.services.watch('web');
  for (const port of [1, 2, 3]) nodes.a.services.offer('web', { port });
  expect(await settle(lists.next())).toMatchObject([{ value: { length: 3 } }]);
});

test('thresholds count results in a row', async () => {
  const { nodes, world } = await worldCluster(['a']);
  const results = '1101110101001101110'.split('');
  const check = () => results.shift() === '1';
  nodes.a.services.offer('web', { port: 1, check, intervalMs: 100, failures: 2, successes: 3 });
  let health = '';
  while (results.length > 0) {
    await world.run(health === '' ? 50 : 100);
    health += ports(nodes.a).length;
  }
  expect(health).toBe('0000011111100000011');
});

test('a check that hangs is aborted before the next one starts', async () => {
  const { nodes, world } = await worldCluster(['a']);
  const signals: AbortSignal[] = [];
  const offer = nodes.a.services.offer('web', {
    port: 1,
    intervalMs: 100,
    timeoutMs: 1000,
    check: ({ signal }) => new Promise(() => signals.push(signal)),
  });
  await world.run(2500);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, false]);
  expect(nodes.a.services.all()).toMatchObject([{ why: expect.stringContaining('1000 ms') }]);
  offer.withdraw();
  await world.run(2500);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true]);
});

test('the error of a check is cut, and loses its password', async () => {
  const { nodes, world } = await worldCluster(['a']);
  const error = new Error(`postgres://app:hunter2@db/x ${'is down '.repeat(1e5)}`);
  nodes.a.services.offer('web', { port: 1, check: () => Promise.reject(error) });
  await world.run(100);
  const { why } = nodes.a.services.all()[0]!;
  expect(why).toHaveLength(200);
  expect(why).not.toContain('hunter2');
});

test('picks follow weights, tags and loads, and loads are sent rarely', async () => {
  const { nodes, world } = await worldCluster(['a', 'b']);
  const offers = [0, 1, 3].map((weight, i) =>
    nodes.a.services.offer('web', { port: i + 1, weight, tags: { i: `${i}` } }),
  );
  for (const offer of offers) offer.setLoad(5);
  const shares = async () => {
    await world.run(500);
    const picks = Array.from({ length: 20_000 }, () => nodes.b.services.pick('web')!.port);
    return [1, 2, 3].map((port) => picks.filter((each) => each === port).length / picks.length);
  };
  expect(await shares()).toEqual([0, expect.closeTo(1 / 4, 1.5), expect.closeTo(3 / 4, 1.5)]);
  const changed = vi.fn<() => void>();
  nodes.a.on('state-changed', changed);
  for (let load = 0; load < 1000; load++) offers[1]!.setLoad(load);
  expect((await shares())[1]).toBeCloseTo(1 / 16, 1.5);
  expect(changed).toHaveBeenCalledOnce();
  expect(nodes.b.services.pick('web', { where: { i: '1' } })).toMatchObject({ port: 2, load: 999 });
  expect(nodes.b.services.pick('web', { where: { i: '0' } })).toBeUndefined();
});

test('offers return with a join, but not from the disk of a crashed process', async () => {
  const { nodes, world } = await worldCluster(['a', 'b'], { dataDir: 'data' });
  nodes.a.services.offer('web', { port: 1, check: () => true });
  nodes.a.state.set('kept', 1);
  await world.until(nodes.a.leave());
  await world.until(nodes.a.join());
  await world.run(3000);
  expect(ports(nodes.b)).toEqual([1]);
  world.crash('a');
  await world.run(10_000);
  world.restart('a');
  await world.run(10_000);
  expect([...nodes.b.stateOf('a').entries()]).toEqual([['kept', 1]]);
});

test('values that are malformed, or of another nodeId, are left out', async () => {
  const { a } = (await worldCluster(['a'])).nodes;
  const entry = { port: 1, tags: {}, weight: 1, load: 0, host: '::1' };
  const valid = { nodeId: a.self.nodeId, entries: [entry] };
  a.state.set('hearsay/services/web', valid);
  expect(a.services.all()).toMatchObject([{ address: '[::1]:1' }]);
  const fields = [{ port: '1' }, { tags: null }, { weight: -1 }, { host: 'a/b' }, { why: 1 }];
  const wrong = fields.map((field) => ({ ...valid, entries: [{ ...entry, ...field }] }));
  for (const value of [null, 7, { entries: [null] }, { ...valid, nodeId: 'old' }, ...wrong]) {
    a.state.set('hearsay/services/web', value);
    expect(a.services.all()).toEqual([]);
  }
});

test('wrong offers are refused, and so are more than 256', async () => {
  const { services } = (await worldCluster(['a'])).nodes.a;
  const wrong = {
    port: -1,
    weight: NaN,
    host: 'a:80',
    tags: ['x'],
    check: 1,
    intervalMs: 5,
    wait: 1,
  };
  for (const [name, value] of Object.entries(wrong)) {
    expect(() => services.offer('web', { port: 1, [name]: value })).toThrow(
      withCode('BAD_OPTION', name),
    );
  }
  expect(() => services.offer('web', { port: 1 }).setLoad(NaN)).toThrow(
    withCode('BAD_OPTION', 'load'),
  );
  expect(() => services.offer('web', { port: 1 })).toThrow(withCode('BAD_OPTION', 'already'));
  for (let i = 1; i < 256; i++) services.offer(`s${i}`, { port: 1 });
  expect(() => services.offer('more', { port: 1 })).toThrow(withCode('DATA_FULL'));
  expect(services.all()).toHaveLength(256);
});

test('a response that is not ok fails a check, and one that flaps is one warning', async () => {
  const logger = { ...SILENT, warn: vi.fn<() => void>() };
  const { nodes, world } = await worldCluster(['a'], { logger });
  logger.warn.mockClear();
  let checks = 0;
  const check = () => new Response('', { status: ++checks % 2 === 0 ? 404 : 200 });
  nodes.a.services.offer('web', { port: 1, check, intervalMs: 100 });
  await world.run(10_000);
  expect(logger.warn.mock.calls).toEqual([[expect.stringContaining('404')]]);
});

test('a caller cannot change what the next one gets', async () => {
  const { a } = (await worldCluster(['a'])).nodes;
  a.services.offer('web', { port: 1, tags: { v: '1' } });
  const instance = a.services.list('web').pop()!;
  Reflect.set(instance, 'port', 2);
  Reflect.set(instance.tags, 'v', '2');
  expect(a.services.list('web')).toMatchObject([{ port: 1, tags: { v: '1' } }]);
});

test.each([1, 200])(
  'a damaged key of %i instances is written again, and no other',
  async (count) => {
    const { nodes, world } = await worldCluster(['a', 'b']);
    const offers = Array.from({ length: count }, (_, i) =>
      nodes.a.services.offer('web', { port: i + 1 }),
    );
    const key = 'hearsay/services/web';
    for (const damage of [() => nodes.a.state.delete(key), () => nodes.a.state.set(key, 7)]) {
      await world.run(1000);
      damage();
      await world.run(3000);
      expect(ports(nodes.b)).toHaveLength(count);
    }
    const set = vi.spyOn(nodes.a.state, 'set');
    offers[0]!.update({ weight: 1, tags: {} });
    await world.run(1000);
    expect(set).not.toHaveBeenCalled();
  },
);

test('a watcher ignores members without the service', async () => {
  const { nodes, world } = await worldCluster(['a', 'b']);
  nodes.a.services.watch('web');
  const list = vi.spyOn(nodes.a.services, 'list');
  world.crash('b');
  await world.run(20_000);
  expect(nodes.a.members.size).toBe(1);
  expect(list).not.toHaveBeenCalled();
});

test('a watcher sees an instance return after a partition', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c']);
  nodes.c.services.offer('web', { port: 1 });
  await world.run(1000);
  const seen: number[] = [];
  world.start('reader', async () => {
    for await (const { length } of nodes.a.services.watch('web')) seen.push(length);
  });
  world.partition([['a', 'b'], ['c']]);
  await world.run(30_000);
  world.heal();
  await world.run(60_000);
  expect(seen).toEqual([1, 0, 1]);
});

test('what a check returns decides, whichever client it uses', async () => {
  const { nodes, world } = await worldCluster(['a']);
  const good = [1, true, 'PONG', { statusCode: 204 }, { ok: true, status: 200 }];
  const bad = [
    false,
    null,
    0,
    '',
    NaN,
    () => true,
    new Error('x'),
    { statusCode: 503 },
    { status: 500 },
    { ok: false },
  ];
  for (const [i, result] of [...good, ...bad].entries())
    nodes.a.services.offer('web', { port: i + 1, check: () => result });
  await world.run(100);
  expect(ports(nodes.a)).toEqual([1, 2, 3, 4, 5]);
});

test('a check that returns undefined fails, and says what to return', async () => {
  const { nodes, world } = await worldCluster(['a']);
  nodes.a.services.offer('web', { port: 1, check: async () => {} });
  await world.run(100);
  expect(nodes.a.services.all()).toMatchObject([
    { isHealthy: false, why: expect.stringContaining('return `true`') },
  ]);
});

test.each([
  [[true, [null, 0, ''], { status: 'fulfilled', value: true }], true],
  [[true, undefined], false],
  [[true, false], false],
  [[{ statusCode: 503 }], false],
  [[[new Error('x'), null]], false],
  [[{ status: 'rejected' }], false],
  [[{ status: 'fulfilled', value: { ok: false } }], false],
  [{ flushHeaders() {} }, false],
])('a check that returns %j passes: %s', async (result, isHealthy) => {
  const { nodes, world } = await worldCluster(['a']);
  nodes.a.services.offer('web', { port: 1, check: () => result });
  await world.run(100);
  expect(nodes.a.services.all()).toMatchObject([{ isHealthy }]);
});

test('a wrong filter is refused by the name of its option', async () => {
  const { nodes } = await worldCluster(['a']);
  expect(() => nodes.a.services.pick('web', { where: { v: 2 } as never })).toThrow(/^where\.v: /);
});

test('an offer on all addresses has that of its member, and is no loss at a leave', async () => {
  const { nodes, world } = await worldCluster(['a']);
  nodes.a.services.offer('web', { port: 1, host: '0.0.0.0' });
  expect(nodes.a.services.pick('web')!.host).toBe(nodes.a.self.address.split(':')[0]);
  nodes.a.state.set('note', 1);
  expect(await world.until(nodes.a.leave())).toMatchObject({ undelivered: { state: ['note'] } });
});

test('an own instance follows a change of address', async () => {
  const { nodes, world } = await worldCluster(['a', 'b']);
  nodes.a.services.offer('web', { port: 1 });
  expect(ports(nodes.a)).toEqual([1]);
  world.apply({ type: 'move', node: 'a', address: '10.9.9.9:7946' });
  await world.run(5000);
  expect(nodes.a.services.list('web')).toMatchObject([{ host: '10.9.9.9' }]);
});

test.each([{ tags: { load: '2' } }, { weight: 2 }, { why: 'down' }, { load: -1 }])(
  'a watcher does not mistake %j for a load report',
  async (change) => {
    const { nodes, settle } = await worldCluster(['a']);
    const { self, services, state } = nodes.a;
    const entry = { port: 1, tags: { load: '1' }, weight: 1, load: 0 };
    const write = (fields: object) =>
      state.set('hearsay/services/web', {
        nodeId: self.nodeId,
        entries: [{ ...entry, ...fields }],
      });
    write({});
    const lists = services.watch('web');
    await settle(lists.next());
    write({ load: 5, ...change });
    expect(await settle(lists.next())).toEqual([{ done: false, value: services.list('web') }]);
  },
);
