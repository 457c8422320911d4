import { describe, expect, test, type TestContext } from 'vitest';
import type { Cluster, DiscoveryOptions } from '../../entries/hearsay.ts';
import { World, memoryReferee } from '../../entries/testing.ts';

function setUp({ onTestFinished }: TestContext, seed = 1) {
  const world = new World({ seed });
  onTestFinished(() => world.close());
  const clusters = new Map<string, Cluster>();
  /** The value of a key that each process has found after `synced`, or has set as a default. */
  const owners = new Map<string, unknown>();
  const start = (name: string, options: DiscoveryOptions = {}) =>
    world.start(name, async ({ joinCluster }) => {
      const cluster = await joinCluster(options);
      clusters.set(name, cluster);
      await cluster.synced;
      if (!cluster.map.has('owner') && !options?.guest) await cluster.map.set('owner', name);
      owners.set(name, cluster.map.get('owner'));
    });
  const started = async (name: string, options?: DiscoveryOptions): Promise<Cluster> => {
    start(name, options);
    await world.until(() => owners.has(name));
    return clusters.get(name)!;
  };
  const warnings = (name: string): string[] =>
    world.log.filter(({ by, level }) => by === name && level === 'warn').map(({ text }) => text);
  return { world, clusters, owners, start, started, warnings };
}

describe('beside the only process with the map', () => {
  test.for([1, 2, 3])('`synced` waits for an hour of its pause, run %d', async (seed, context) => {
    const { world, clusters, owners, start, started, warnings } = setUp(context, seed);
    await started('a');
    world.apply({ type: 'pause', node: 'a' });
    for (const name of ['b', 'c']) start(name);
    await world.run(12_000);
    expect([...clusters.keys()].sort()).toEqual(['a', 'b', 'c']);
    start('d');
    await world.run(seed === 1 ? 3_600_000 : 60_000);
    expect([...owners.keys()]).toEqual(['a']);
    expect(warnings('b').filter((text) => text.includes('10.0.0.1:7946 is running'))).toHaveLength(
      1,
    );
    world.apply({ type: 'resume', node: 'a' });
    await world.until(() => owners.size === 4);
    expect([...owners.values()]).toEqual(['a', 'a', 'a', 'a']);
  });

  test('`synced` waits for the end of a partition', async (context) => {
    const { world, owners, start, started } = setUp(context);
    await started('a');
    for (const name of ['b', 'c']) start(name);
    world.apply({ type: 'partition', groups: [['a'], ['b', 'c']] });
    await world.run(60_000);
    world.apply({ type: 'heal' });
    await world.until(() => owners.size === 3);
    expect([...owners.values()]).toEqual(['a', 'a', 'a']);
  });

  test.for([1, 2, 3])('it hands over if it leaves as it wakes, run %d', async (seed, context) => {
    const { world, owners, start, started } = setUp(context, seed);
    const a = await started('a');
    world.apply({ type: 'pause', node: 'a' });
    start('b');
    await world.run(12_000);
    world.apply({ type: 'resume', node: 'a' });
    const left = a.leave();
    await world.until(() => owners.size === 2);
    expect(owners.get('b')).toBe('a');
    await world.run(3000);
    expect((await left).undelivered).toBeUndefined();
  });

  test('the wait ends with that process', async (context) => {
    const { world, owners, start, started } = setUp(context);
    await started('a');
    world.apply({ type: 'pause', node: 'a' });
    start('b');
    await world.run(30_000);
    world.apply({ type: 'crash', node: 'a' });
    await world.run(3000);
    expect(owners.get('b')).toBe('b');
  });

  test('`startAloneAfterMs` ends the wait, with a warning', async (context) => {
    const { world, owners, started, warnings } = setUp(context);
    await started('a');
    world.apply({ type: 'pause', node: 'a' });
    await started('b', { startAloneAfterMs: 4000 });
    expect(owners.get('b')).toBe('b');
    expect(warnings('b').join()).toMatch(
      /without the cluster's state.*10\.0\.0\.1:7946 is running/,
    );
  });
});

test('a synced member is enough, although another process is paused', async (context) => {
  const { world, owners, started } = setUp(context);
  await started('a');
  await started('b');
  world.apply({ type: 'pause', node: 'a' });
  await world.run(20_000);
  const beforeMs = world.elapsedMs;
  await started('c');
  expect(world.elapsedMs - beforeMs).toBeLessThan(2000);
  expect(owners.get('c')).toBe('a');
});

test('a paused guest is not missing', async (context) => {
  const { world, started, warnings } = setUp(context);
  await started('script', { guest: true });
  world.apply({ type: 'pause', node: 'script' });
  const a = await started('a');
  await world.run(20_000);
  expect(await a.cache('rows').delete('key')).toMatchObject({ unconfirmed: [] });
  expect(warnings('a').join()).not.toContain('running, but');
});

test('a cache treats a process that it has never reached as cut off', async (context) => {
  const { world, start, started, warnings } = setUp(context);
  const cache = (await started('a')).cache('rows');
  start('b');
  world.apply({ type: 'partition', groups: [['a'], ['b']] });
  await world.run(3000);
  expect(await cache.delete('key')).toMatchObject({ unconfirmed: ['10.0.0.2:7946'] });
  expect(cache.stats.isCutOff).toBe(false);
  expect(warnings('a').join()).not.toContain('10.0.0.2');
  await world.run(15_000);
  expect(cache.stats.isCutOff).toBe(true);
  world.apply({ type: 'crash', node: 'b' });
  await world.run(2000);
  expect(await cache.delete('key')).toMatchObject({ unconfirmed: [] });
  expect(cache.stats.isCutOff).toBe(false);
});

test('an invalidation after a long pause lists a process that has started', async (context) => {
  const { world, start } = setUp(context);
  let unconfirmed: string[] | undefined;
  world.start('a', async ({ joinCluster, sleep }) => {
    const cache = (await joinCluster()).cache('rows');
    await cache.get('key');
    await sleep(2050);
    ({ unconfirmed } = await cache.delete('key'));
  });
  await world.run(2020);
  world.apply({ type: 'pause', node: 'a' });
  start('b');
  world.apply({ type: 'partition', groups: [['a'], ['b']] });
  await world.run(20_000);
  world.apply({ type: 'resume', node: 'a' });
  await world.until(() => unconfirmed !== undefined);
  expect(unconfirmed).toEqual(['10.0.0.2:7946']);
});

test('a read after a long pause waits for a process that has started', async (context) => {
  const { world, started } = setUp(context);
  const cache = (await started('a')).cache('rows');
  await world.until(cache.set('key', 'old'));
  world.apply({ type: 'pause', node: 'a' });
  const b = await started('b', { startAloneAfterMs: 500 });
  await world.until(b.cache('rows').delete('key'));
  await world.run(2000);
  world.apply({ type: 'slow', node: 'b', byMs: 100 });
  world.apply({ type: 'resume', node: 'a' });
  const read = cache.get('key');
  await world.run(3000);
  expect(await read).toBeUndefined();
});

test('a script warns if its invalidation has reached no process that runs', async (context) => {
  const { world, started, warnings } = setUp(context);
  await started('a');
  world.apply({ type: 'pause', node: 'a' });
  const script = await started('script', { guest: true, startAloneAfterMs: 500 });
  await world.until(script.cache('rows').delete('key'));
  expect(warnings('script').join()).toContain('10.0.0.1:7946 may still have the old value');
});

test('an old member that was cut off gets the events of a script in that time', async (context) => {
  const { world, start, started, clusters, owners } = setUp(context);
  const got: string[] = [];
  (await started('a')).topic('t').on(({ type }) => got.push(type));
  await started('b');
  await world.run(20_000);
  start('c');
  start('script', { guest: true });
  world.apply({ type: 'partition', groups: [['a'], ['b', 'c', 'script']] });
  await world.until(() => owners.size === 4);
  await world.until(clusters.get('script')!.topic('t').publish(1));
  await world.until(clusters.get('script')!.leave());
  await world.run(20_000);
  world.apply({ type: 'heal' });
  await world.run(60_000);
  expect(got).toEqual(['event']);
});

test('a pause of this node does not count as time in which another is missing', async (context) => {
  const { world, start, started, warnings } = setUp(context);
  await started('a');
  start('b');
  world.apply({ type: 'partition', groups: [['a'], ['b']] });
  await world.run(3000);
  world.apply({ type: 'pause', node: 'a' });
  await world.run(60_000);
  world.apply({ type: 'resume', node: 'a' });
  await world.run(3000);
  expect(warnings('a').join()).not.toContain('running, but');
  await world.run(10_000);
  expect(warnings('a').join()).toContain('10.0.0.2:7946 is running');
});

test.for([
  [['b', 'c'], 'granted'],
  [['b'], 'LOCK_TIMEOUT'],
] as const)('a leader that is cut off from %o: %s', async ([others, result], context) => {
  const { world, clusters, started } = setUp(context);
  const referee = memoryReferee();
  for (const name of ['a', ...others]) await started(name, { referee });
  await world.run(30_000);
  let isLeading = false;
  clusters.get('a')!.singleton('work', async ({ signal }) => {
    isLeading = true;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
  });
  await world.until(() => isLeading);
  world.apply({ type: 'partition', groups: [['a'], [...others]] });
  const locked = clusters.get('b')!.lock('order', { timeoutMs: 40_000 }, () => 'granted');
  expect(await world.until(locked.then(String, ({ code }) => code))).toBe(result);
});
