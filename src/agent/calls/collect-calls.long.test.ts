import { expect, test } from 'vitest';
import { conditionOf } from '../client/calls/call-report.ts';
import { CallReports } from './call-reports.ts';
import { collectCalls } from './collect-calls.ts';
import { LONG, fleet } from '../../../test/agent/reporting-fleet.ts';

const never = () => new Promise(() => {});

test('no call stays listed, however it has ended', async () => {
  const { look, send, serve, world } = await fleet();
  await serve('a', { concurrency: 9 });
  await serve('b');
  const stop = new AbortController();
  for (const ms of [-1, 10, 900, 900, 900, 900]) void send('work', ms, { timeoutMs: 800 });
  void send('work', 900, { signal: stop.signal });
  await world.run(300);
  stop.abort();
  world.crash('b');
  await world.run(5000);
  expect(await look()).toMatchObject({ calls: [], skills: [{ waiting: 0 }] });
});

test('a hung handler is listed after its caller has given up, until it returns', async () => {
  const { look, send, serve, troubles, world } = await fleet();
  await serve('a', { concurrency: 2 });
  const stop = new AbortController();
  void send('work', 60_000, { timeoutMs: 1000 });
  void send('work', 50_000, { timeoutMs: 9000, signal: stop.signal });
  await world.run(2000);
  stop.abort();
  expect(await troubles()).toEqual([]);
  await world.run(2000);
  expect((await look()).calls.map(({ state }) => state).sort()).toEqual(['cancelled', 'hung']);
  expect(await troubles()).toEqual([expect.stringMatching(/^warning: "work" has lost 1 of 2/)]);
  await world.run(10_000);
  expect(await troubles()).toEqual([expect.stringMatching(/^failing: "work" has lost 2 of 2/)]);
  await world.run(60_000);
  expect(await troubles()).toEqual([]);
});

test.for([{}, { key: 'k' }])('a handler that keeps throwing, with %o', async (options) => {
  const { look, repeat, serve, troubles } = await fleet();
  await serve('a');
  await repeat(2, -1, options);
  expect(await troubles()).toEqual([]);
  await repeat(20, -1, options);
  const [text] = await troubles();
  expect(text).toMatch(/^failing: "work" keeps failing on a \(20 of its last 20.* no database/);
  expect(text).not.toContain('hunter2');
  const [instance] = (await look()).skills[0]!.instances;
  expect(conditionOf(instance!)).toBe('key' in options ? 'failing' : 'resting');
  await repeat(1, 1, options);
  expect(await troubles()).toEqual([expect.stringMatching(/^warning: /)]);
  await repeat(4, 1, options);
  expect(await troubles()).toEqual([]);
});

test('old failures are forgotten, and some bad input is no trouble', async () => {
  const { look, repeat, serve, troubles, world } = await fleet();
  await serve('a');
  await repeat(4, -1);
  await world.run(301_000);
  expect((await look()).skills[0]!.instances[0]).not.toHaveProperty('lastError');
  for (let i = 0; i < 10; i++) {
    await repeat(3, 1);
    await repeat(1, -1);
    expect(await troubles()).toEqual([]);
  }
});

test('a backlog is a warning once calls give up, or have waited long', async () => {
  const { send, serve, troubles, world } = await fleet();
  await serve('a');
  for (let i = 0; i < 3; i++) void send('work', 25_000, LONG);
  await world.run(9000);
  expect(await troubles()).toEqual([]);
  await world.until(send('work', 1, { timeoutMs: 1000 }));
  expect(await troubles()).toEqual([
    expect.stringMatching(/^warning: 2 calls are waiting .* 1 gave up .* 1 of 1 slot: add/),
  ]);
  await world.run(35_000);
  expect(await troubles()).toEqual([
    expect.stringMatching(/1 call is waiting .*\(45 s so far\)\./),
  ]);
  await world.run(10_000);
  expect(await troubles()).toEqual([]);
});

test('a Stop button is no trouble, but a signal that times out is', async () => {
  const { send, serve, troubles, world } = await fleet();
  await serve('a');
  void send('work', 25_000, LONG);
  for (const name of ['AbortError', 'TimeoutError']) {
    const stop = new AbortController();
    void send('work', 1, { signal: stop.signal });
    await world.run(2000);
    stop.abort(new DOMException('', name));
    expect(await troubles()).toHaveLength(name === 'AbortError' ? 0 : 1);
  }
});

test('a thrown value that cannot be read is an ordinary failure', async () => {
  const { look, nodes, settle, world } = await fleet();
  const throwing = (key: string) =>
    Object.defineProperty(new Error('x'), key, { get: () => JSON.parse('{') });
  const values = [Object.create(null), { toString: 1 }, throwing('message'), throwing('cause')];
  nodes.a.services.serve<number>('odd', ({ payload }) => Promise.reject(values[payload]));
  await world.run(1000);
  for (const i of values.keys()) {
    expect(await settle(nodes.c.services.send('odd', i))).toEqual(['HANDLER_FAILED']);
    expect((await look()).skills).toMatchObject([{ instances: [{ failed: i + 1 }] }]);
  }
});

test('without any skill, the figures hardly wait for a frozen member', async () => {
  const { nodes, world } = await fleet();
  world.pause('b');
  const startMs = world.elapsedMs;
  await world.until(collectCalls(nodes.op));
  expect(Math.round(world.elapsedMs - startMs)).toBe(300);
});

test('a planner that waits for its workers says so', async () => {
  const { nodes, send, troubles, world } = await fleet();
  nodes.a.services.serve('plan', ({ signal }) =>
    nodes.a.services.send('nobody', 1, { ...LONG, signal }),
  );
  await world.run(1000);
  void send('plan', 1, LONG);
  await world.until(send('plan', 1, { timeoutMs: 4000 }));
  expect(await troubles()).toEqual([
    expect.stringMatching(/waiting for "nobody".* No member offers it\.$/),
    expect.stringMatching(/for "plan".* handlers are waiting for "nobody"\.$/),
  ]);
});

test('calls without an instance are a trouble after a restart would be over', async () => {
  const { nodes, send, serve, troubles, world } = await fleet();
  const offer = await serve('a');
  void send('wrok');
  void send('work', 1, { where: { gpu: 'yes' }, timeoutMs: 5000 });
  await world.run(2000);
  expect(await troubles()).toEqual([]);
  await world.run(4000);
  expect(await troubles()).toEqual([
    expect.stringMatching(/^failing: 1 call gave up waiting for "work".* the tags in `where`/),
    expect.stringMatching(/^warning: 1 call is waiting for "wrok".* did you mean "work"\?$/),
  ]);
  await world.run(40_000);
  expect(await troubles()).toEqual([]);

  offer.withdraw();
  await world.run(3000);
  await world.until(send('work', 1));
  expect(await troubles()).toEqual([expect.stringMatching(/^failing: 1 call gave up/)]);
  nodes.b.services.serve('work', () => 1);
  await world.run(1000);
  expect(await troubles()).toEqual([]);
});

test('a frozen member is named, and the other end still reports its calls', async () => {
  const { look, send, serve, world } = await fleet();
  await serve('a');
  void send('work', 60_000, LONG);
  await world.run(1000);
  world.pause('a');
  expect(await look()).toMatchObject({
    unanswered: [{ why: 'no-answer', count: 1, names: ['a'] }],
    skills: [{ instances: [], unreported: ['a'] }],
    calls: [{ state: 'running', caller: 'c', instance: 'a', waitedMs: expect.any(Number) }],
  });
  world.resume('a');
  world.pause('c');
  expect(await look()).toMatchObject({
    unanswered: [{ names: ['c'] }],
    calls: [{ state: 'running', caller: 'c', instance: 'a', waitedMs: null }],
  });
});

test('an answer that would be too large is cut, and says so', async () => {
  const { look, nodes, send, world } = await fleet();
  const long = (i: number) => `${i}`.padEnd(120, '"');
  for (let i = 0; i < 250; i++) nodes.a.services.serve(long(i), never);
  for (let i = 0; i < 5000; i++) void send('missing', 1, LONG);
  await world.run(3000);
  const report = await look();
  expect(report).toMatchObject({ hasMore: true, unanswered: [{ why: 'partial', names: ['a'] }] });
  expect([report.calls.length, report.skills.length]).toEqual([250, 251]);
  expect(report.skills.at(-1)).toMatchObject({ name: 'missing', waiting: 5000 });
});

test('clients share one query, and only the first waits for a frozen member', async () => {
  const { nodes, serve, sleep, world } = await fleet();
  await serve('a');
  const clock = { now: () => world.elapsedMs, sleep: (ms: number) => sleep('op', ms) };
  const reports = new CallReports(nodes.op, clock);
  let queries = 0;
  const query = nodes.op.query.bind(nodes.op);
  nodes.op.query = ((...all: Parameters<typeof query>) => (queries++, query(...all))) as never;
  const timed = async () => {
    const startMs = world.elapsedMs;
    await world.until(Promise.all([reports.skills(), reports.skills()]));
    return world.elapsedMs - startMs;
  };
  world.pause('b');
  expect([await timed(), await timed(), queries]).toEqual([1500, 0, 1]);
  await world.run(1000);
  expect([await timed(), await timed(), queries]).toEqual([250, 0, 2]);
  world.resume('b');
  await world.run(60_000);
  expect(await world.until(reports.skills())).toMatchObject({ unanswered: [] });
  const lists = Array.from({ length: 20 }, (_, i) => reports.calls(`${i % 10}`));
  const outcomes = await world.until(Promise.allSettled(lists));
  expect([outcomes.filter(({ status }) => status === 'rejected').length, queries]).toEqual([4, 11]);
});
