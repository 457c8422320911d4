import { expect, test } from 'vitest';
import { SimulatedWorld } from '../../test/support/simulated-world.ts';
import { withCode } from '../../test/support/with-code.ts';
import { HearsayError } from '../core/index.ts';
import { Cluster } from './cluster.ts';
import type { ClusterEvent } from './events/events.ts';
import type { Platform } from './platform.ts';

const pair = async (world: SimulatedWorld) =>
  world.joinAll({ a: {}, b: { tags: { role: 'worker' } } });

const names = (all: Iterable<{ readonly name: string }>) => [...all].map(({ name }) => name).sort();

const code = async (promise: Promise<unknown>) =>
  promise.then(
    () => 'resolved',
    (error) => (error instanceof HearsayError ? error.code : String(error)),
  );

test('two nodes know each other and their tags, and have equal checksums', async () => {
  const { a, b } = await pair(new SimulatedWorld());
  expect(names(a.members)).toEqual(['a', 'b']);
  expect(a.members.size).toBe(2);
  expect(names(a.members.where({ role: 'worker' }))).toEqual(['b']);
  expect(a.members.get('b')).toMatchObject({ status: 'alive', address: '10.9.0.2:7946' });
  expect(a.members.get('c')).toBeUndefined();
  expect(a.checksum).toBe(b.checksum);
  expect(a.health).toBe(0);
  expect(b.self).toMatchObject({ name: 'b', tags: { role: 'worker' } });
  expect('peer' in b.self).toBe(false);
});

test('members have round-trip times, and counters stay readable after leaving', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  await world.run(5000);
  const member = a.members.get('b');
  expect(member?.rttMs).toBeCloseTo(2, 3); // The links take 1 ms.
  expect(member?.probe).toMatchObject({ path: 'direct', rttLastMs: member?.probe?.tookMs });
  expect(a.self.rttMs).toBeUndefined();
  const { protocol, host } = a.counters();
  expect(protocol.probes.direct.sent).toBeGreaterThanOrEqual(5);
  expect(protocol.probes.direct.answered).toBeGreaterThanOrEqual(5);
  expect(host).toBeUndefined();
  await world.until(b.leave());
  expect(b.counters().protocol.probes.direct.sent).toBeGreaterThanOrEqual(5);
  expect(b.members.get('a')?.rttMs).toBeCloseTo(2, 3);
});

test('a leaving member is reported, and its own member list stays readable', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const left: string[] = [];
  a.on('member-left', ({ member }) => left.push(member.name));
  await world.until(b.leave());
  await expect(b.closed).resolves.toEqual({ reason: 'left' });
  await world.run(1000);
  expect(left).toEqual(['b']);
  expect(names(a.members)).toEqual(['a']);
  expect(names(a.members.all())).toEqual(['a', 'b']);
  expect(a.members.get('b')?.status).toBe('left');
  expect(b.members.get('a')?.status).toBe('alive');
  expect(b.phase).toBe('stopped');
  expect(() => b.setTags({})).toThrow(withCode('NOT_RUNNING'));
  expect(() => b.evict('a')).toThrow(withCode('NOT_RUNNING'));
  expect(() => b.events()).toThrow(withCode('NOT_RUNNING'));
  await b.leave(); // Once more does no harm.
});

test('joining after leaving starts a new instance with the same tags', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  b.setTags({ role: 'boss' });
  const before = b.self.nodeId;
  const rejoined: ClusterEvent[] = [];
  a.on('member-rejoined', (event) => rejoined.push(event));
  await world.until(b.leave());
  await world.run(1000);
  await world.until(b.join());
  await world.run(1000);
  expect(b.self.nodeId).not.toBe(before);
  expect(rejoined).toMatchObject([{ why: 'restarted', before: { nodeId: before } }]);
  expect(names(a.members.where({ role: 'boss' }))).toEqual(['b']);
  expect(b.phase).toBe('running');
});

test('a node without seeds rejoins the members it knew', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  await world.until(a.leave());
  await world.until(a.join());
  await world.run(100); // Later, b would dial its seed.
  expect(names(b.members)).toEqual(['a', 'b']);
});

test('join() of a running node does not wait for slow names', async () => {
  const world = new SimulatedWorld();
  const address = '10.9.1.1:7946';
  await world.until(world.cluster('a', {}, address).join());
  const resolve: Platform['resolve'] = async (_, onFound) => {
    onFound?.([address]);
    return new Promise(() => {}); // The other name is never resolved.
  };
  const platform = { ...world.platform('b', '10.9.1.2:7946'), resolve };
  const b = new Cluster(platform, {
    name: 'b',
    seeds: [],
    tags: {},
    joinTimeoutMs: 9000,
    retry: false,
  });
  await world.until(b.join());
  await world.until(b.join({ seeds: [address, 'slow.internal'] }));
  expect(names(b.members)).toEqual(['a', 'b']);
});

test('a listener may call leave, throw or reject', async () => {
  const world = new SimulatedWorld();
  const errors: string[] = [];
  const logger = { debug() {}, info() {}, warn() {}, error: (text: string) => errors.push(text) };
  const a = world.cluster('a', { logger });
  await world.until(a.join());
  const received: string[] = [];
  a.on('member-joined', () => {
    throw new Error('first');
  });
  a.on('member-joined', async () => Promise.reject(new Error('second')));
  a.on('member-joined', async ({ member }) => {
    received.push(member.name);
    await a.leave();
    received.push('left');
  });
  const b = world.cluster('b', { seeds: ['10.9.0.1:7946'] });
  await world.until(b.join());
  await expect(world.until(a.closed)).resolves.toEqual({ reason: 'left' });
  await world.run(100);
  expect(received).toEqual(['b', 'left']);
  expect(errors.join()).toMatch(/member-joined threw: Error: first[^]*Error: second/);
});

test('a listener for an unknown event is refused', () => {
  const a = new SimulatedWorld().cluster('a');
  const on = a.on.bind(a) as (type: string, listener: () => void) => unknown;
  expect(() => on('member-join', () => {})).toThrow(
    withCode('BAD_OPTION', /member-join: .*member-joined\?/),
  );
  expect(() => on('toString', () => {})).toThrow(
    withCode('BAD_OPTION', /toString: [^?]*member-[^?]*$/),
  );
});

test('once() listeners run once, and off() removes a listener', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a');
  await world.until(a.join());
  const received: string[] = [];
  const never = (): void => {
    received.push('never');
  };
  a.once('member-joined', ({ member }) => received.push(`once ${member.name}`));
  a.on('member-joined', never).off('member-joined', never);
  for (const name of ['b', 'c']) {
    await world.until(world.cluster(name, { seeds: ['10.9.0.1:7946'] }).join());
  }
  await world.run(1000);
  expect(received).toEqual(['once b']);
});

test('suspicions and failures list the accusers, and a restart is a new instance', async () => {
  const world = new SimulatedWorld();
  const { a } = await pair(world);
  const c = world.cluster('c', { seeds: ['10.9.0.1:7946'] });
  await world.until(c.join());
  await world.run(2000);
  const events: ClusterEvent[] = [];
  for (const type of ['member-suspected', 'member-failed', 'isolated'] as const) {
    a.on(type, (event) => events.push(event));
  }
  world.sim.host('c, life 3').stop();
  await world.run(15_000);
  const accusers = ['a', 'b'];
  const suspected = events.filter((event) => event.type === 'member-suspected');
  expect(suspected.length).toBeGreaterThan(0);
  for (const event of suspected) {
    expect(event.member.name).toBe('c');
    expect(accusers).toContain(event.accuser);
    if (event.path !== undefined) expect(event.accuser).toBe('a');
  }
  const both = suspected.filter(({ again }) => again).map(({ accuser }) => accuser);
  expect(both).not.toContain(suspected[0]?.accuser);
  expect(events.at(-1)).toMatchObject({ type: 'member-failed', member: { name: 'c' } });
});

test('an evicted node stops and reports the eviction', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const evicted: string[] = [];
  a.on('member-evicted', ({ member }) => evicted.push(member.name));
  expect(a.evict('nobody')).toBe(false);
  expect(a.evict('b')).toBe(true);
  await expect(world.until(b.closed)).resolves.toEqual({ reason: 'evicted' });
  expect(evicted).toEqual(['b']);
  expect(a.members.get('b')?.status).toBe('evicted');
});

test('events are read in order, and a slow reader gets an overflow', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a');
  await world.until(a.join());
  const all = a.events();
  const few = a.events({ bufferMax: 2 });
  for (const name of ['b', 'c', 'd']) {
    await world.until(world.cluster(name, { seeds: ['10.9.0.1:7946'] }).join());
  }
  await world.run(1000);
  await world.until(a.leave());
  const types = async (stream: typeof all) => {
    const read: string[] = [];
    for await (const event of stream) read.push(event.type);
    return read;
  };
  const joined = ['member-joined', 'member-joined', 'member-joined'];
  const received = await types(all);
  expect(received.filter((type) => type === 'member-joined')).toEqual(joined);
  expect(received.at(-1)).toBe('closed');
  const missed = await types(few);
  expect(missed[0]).toBe('overflow');
  expect(missed).toHaveLength(3);
  expect(missed.at(-1)).toBe('closed');
});

test('leaving the loop ends the event stream', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a');
  await world.until(a.join());
  const stream = a.events();
  await stream.return();
  await expect(stream.next()).resolves.toEqual({ done: true, value: undefined });
});

test('the timeout error says for each seed why it did not accept the node', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a', { seeds: ['10.8.0.1:7946', 'nowhere:7946'] });
  const joining = a.join();
  expect(await code(world.until(joining))).toBe('JOIN_TIMEOUT');
  await expect(joining).rejects.toThrow(
    withCode('JOIN_TIMEOUT', /10\.8\.0\.1:7946 .*answer.*nowhere:7946 .*address/),
  );
  expect(a.phase).toBe('stopped');
  expect(world.sim.hosts.some(({ isUp }) => isUp)).toBe(false);
});

test('a seed name that resolves late, or to a new address, is used while joining', async () => {
  const world = new SimulatedWorld();
  const first = world.cluster('first');
  await world.until(first.join());
  const a = world.cluster('a', { seeds: ['later:7946'], retry: true });
  const joining = a.join();
  await world.run(20_000);
  expect(a.phase).toBe('joining'); // Without a seed it would found a cluster of its own.
  world.names.set('later:7946', '10.8.0.1:7946'); // No node runs there.
  await world.run(20_000);
  expect(a.phase).toBe('joining');
  world.names.set('later:7946', '10.9.0.1:7946');
  await world.until(joining);
  expect(names(a.members)).toEqual(['a', 'first']);
});

test('a taken name, another cluster, an abort and a leave have their own error codes', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const seeds = ['10.9.0.1:7946'];
  const twin = world.cluster('b', { seeds });
  const conflicts: string[] = [];
  a.on('name-conflict', ({ name }) => conflicts.push(name));
  expect(await code(world.until(twin.join()))).toBe('NAME_TAKEN');
  expect(conflicts).toEqual(['b']);
  expect(b.phase).toBe('running');

  const controller = new AbortController();
  const aborted = world.cluster('c', { seeds: ['10.8.0.1:7946'], retry: true });
  const joining = aborted.join({ signal: controller.signal });
  await world.run(30_000);
  controller.abort(new Error('enough'));
  expect(await code(joining)).toBe('ABORTED');
  await expect(joining).rejects.toMatchObject({ cause: new Error('enough') });
  expect(await code(aborted.join({ signal: AbortSignal.abort() }))).toBe('ABORTED');

  const hasty = world.cluster('d', { seeds: ['10.8.0.1:7946'] });
  const hurried = hasty.join();
  await world.run(100);
  await hasty.leave();
  expect(await code(hurried)).toBe('ABORTED');
  expect(hasty.phase).toBe('stopped');
});

test('a join fails if sockets cannot be opened, and a later join can succeed', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a');
  world.openError = new HearsayError('PORT_IN_USE', 'taken');
  expect(await code(a.join())).toBe('PORT_IN_USE');
  expect(() => a.self).toThrow(withCode('NOT_RUNNING'));
  await world.until(a.join());
  expect(a.phase).toBe('running');
});

test('joining with new seeds merges two clusters', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const c = world.cluster('c');
  await world.until(c.join());
  await world.until(c.join({ seeds: ['10.9.0.2:7946'] }));
  await world.run(2000);
  for (const one of [a, b, c]) expect(names(one.members)).toEqual(['a', 'b', 'c']);
  const lost = c.join({ seeds: ['10.8.0.1:7946'], timeoutMs: 2000 });
  expect(await code(world.until(lost))).toBe('JOIN_TIMEOUT');
  expect(await code(c.join({ seeds: ['nowhere:7946'] }))).toBe('JOIN_TIMEOUT');
  expect(c.phase).toBe('running');
});

test('new seeds can be added while a node is joining', async () => {
  const world = new SimulatedWorld();
  await pair(world);
  const c = world.cluster('c', { seeds: ['10.8.0.1:7946'], retry: true });
  const joining = c.join();
  await world.run(20_000);
  await world.until(c.join({ seeds: ['10.9.0.2:7946'] }));
  await joining;
  await world.run(1000);
  expect(names(c.members)).toEqual(['a', 'b', 'c']);
});

test('tags that are too large or no object are rejected and change nothing', async () => {
  const world = new SimulatedWorld();
  const { a, b } = await pair(world);
  const tags = { big: 'x'.repeat(2 ** 20) };
  expect(() => b.setTags(tags)).toThrow(withCode('TAGS_TOO_LARGE'));
  for (const wrong of [new Map([['zone', 'b']]), null, ['zone=b'], { zone: 1 }]) {
    expect(() => b.setTags(wrong as never)).toThrow(withCode('BAD_OPTION', /^tags/));
  }
  expect(() => world.cluster('c', { tags })).toThrow(withCode('TAGS_TOO_LARGE'));
  const updates: ClusterEvent[] = [];
  a.on('member-updated', (event) => updates.push(event));
  b.setTags({ role: 'boss' });
  await world.run(1000);
  expect(updates).toMatchObject([{ changed: ['tags'], before: { tags: { role: 'worker' } } }]);
  expect(a.members.get('b')?.tags).toEqual({ role: 'boss' });
});

test('`await using` leaves the cluster', async () => {
  const world = new SimulatedWorld();
  const a = world.cluster('a');
  await world.until(a.join());
  await world.until(a[Symbol.asyncDispose]());
  expect(a.phase).toBe('stopped');
});
