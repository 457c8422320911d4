/** Clusters that are short of CPU time. "Work" is the time that the simulator charges for. */
import { expect, onTestFinished, test } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { SILENT } from '../../core/logger.ts';
import type { CpuModel } from '../../sim/cpu/cpu-model.ts';
import { World } from '../../sim/testing/world.ts';

const FAST: CpuModel = { speed: 100 };
/** 2 ms of CPU time per second for each of 100 members, as 1,000 have on two cores. */
const CROWDED: CpuModel = { processes: 4, cores: 2, speed: 0.1 };

/** Members that start evenly over `spreadMs`, with the first as their only seed. */
function fleet(size: number, cpu: CpuModel, { spreadMs = 0, seed = 1 } = {}) {
  const world = new World({ seed, cpu });
  onTestFinished(() => world.close());
  const clusters: Cluster[] = [];
  const failed: string[] = [];
  /** The member that has logged each warning about its CPU. */
  const warned: string[] = [];
  const sent = new Map<string, number>();
  world.counts.observeMessages({
    handleSend: ({ type }) => void sent.set(type, (sent.get(type) ?? 0) + 1),
    handleReceipt() {},
  });
  for (let i = 0; i < size; i++) {
    world.start(`m${i}`, async (io) => {
      await io.sleep(i && 200 + (i * spreadMs) / size);
      const seeds = i === 0 ? [] : ['m0'];
      const options = { name: `m${i}`, seeds, retry: true, tags: { text: 'x'.repeat(200) } };
      const warn = (text: string) => /short of CPU/.test(text) && warned.push(`m${i}`);
      const local = { bind: '0.0.0.0:7946', insecure: true, logger: { ...SILENT, warn } };
      clusters[i] = await io.joinCluster({ ...options, ...local });
      clusters[i]!.on('member-failed', ({ member }) => failed.push(member.name));
    });
  }
  const work = () => world.counts.cpu!.workMs - world.counts.cpu!.wakingMs;
  /** Returns the time and work until `isDone`. */
  async function phase(isDone: () => boolean) {
    const [fromMs, before] = [world.elapsedMs, work()];
    while (!isDone() && world.elapsedMs < fromMs + 120_000) await world.run(100);
    const ms = world.elapsedMs - fromMs;
    expect(isDone()).toBe(true);
    await world.run(5000);
    return { ms, work: work() - before };
  }
  const countListing = (count: number) => clusters.filter((one) => one.members.size === count);
  const start = () => phase(() => countListing(size).length === size);
  return { world, clusters, failed, warned, sent, phase, start, countListing };
}

test('a start on crowded cores takes no more work than one on fast cores', async () => {
  const [fast, slow] = [FAST, CROWDED].map((cpu) => fleet(100, cpu, { spreadMs: 2500 }));
  const ratio = (await slow!.start()).work / (await fast!.start()).work;
  expect(ratio).toBeLessThan(1.3);
  expect(slow!.failed).toEqual([]);
  expect(slow!.sent.get('admit')).toBeLessThan(105);
});

test('offers on crowded cores take little more work than on fast cores', async () => {
  const workOf = async (cpu: CpuModel, seed: number): Promise<number> => {
    const { world, clusters, phase, start } = fleet(100, cpu, { spreadMs: 2500, seed });
    await start();
    await world.run(35_000);
    for (const { services } of clusters) services.offer('search', { port: 8080 });
    const knowsAll = ({ services }: Cluster): boolean => services.list('search').length === 100;
    return (await phase(() => clusters.every(knowsAll))).work;
  };
  let work = 0;
  for (const seed of [1, 2, 3]) work += await workOf(CROWDED, seed);
  expect(work / 3 / (await workOf(FAST, 1))).toBeLessThan(1.3);
});

test('a throttled seed at most doubles the work of a start', async () => {
  const [fast, slow] = [fleet(200, FAST), fleet(200, {})];
  slow.world.throttle('m0', 0.1);
  expect((await slow.start()).work / (await fast.start()).work).toBeLessThan(2);
  expect(slow.failed).toEqual([]);
  expect(slow.sent.get('join')).toBeLessThan(2.5 * 200);
});

test.for(['crash', 'powerOff', 'pause'] as const)(
  'admitted nodes join within 15 s of the end of an overloaded seed: %s',
  async (fault) => {
    const { world, clusters, phase } = fleet(65, { quota: 0.05 });
    await world.until(() => (clusters[0]?.members.size ?? 0) >= 55);
    const admitted = Array.from(clusters[0]!.members, ({ name }) => Number(name.slice(1)));
    world[fault]('m0');
    expect((await phase(() => admitted.every((i) => i in clusters))).ms).toBeLessThan(15_000);
  },
);

test('ten seconds after an overload, a power loss is found as fast as before it', async () => {
  const foundMs = async (quota: number, seed: number): Promise<number> => {
    const { world, clusters, countListing, failed, phase, start } = fleet(40, {}, { seed });
    await start();
    for (const { name } of world.processes) world.throttle(name, quota);
    for (let version = 0; version < 3; version++) {
      for (const cluster of clusters) cluster.setTags({ version: `${version}` });
      await world.run(10_000);
    }
    for (const { name } of world.processes) world.throttle(name, 1);
    await world.run(10_000);
    expect(failed).toEqual([]);
    world.powerOff('m39');
    return (await phase(() => countListing(39).length === 39)).ms;
  };
  const sums = { usual: 0, after: 0 };
  for (const seed of [1, 2, 3, 4, 5]) {
    sums.usual += await foundMs(1, seed);
    sums.after += await foundMs(0.003, seed);
  }
  expect(sums.after / sums.usual).toBeLessThan(1.2);
});

test('a member whose acks are late gets few pings by stream, and stays a member', async () => {
  const { world, failed, sent, start } = fleet(10, {});
  await start();
  sent.clear();
  world.slow('m9', 600);
  await world.run(120_000);
  expect(failed).toEqual([]);
  expect(sent.get('probe')).toBeLessThan(150); // Otherwise about 600.
});

test('a member that delays all its replies does not slow the detection of another', async () => {
  const foundMs = async (delayMs: number): Promise<number> => {
    let sumMs = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const { world, clusters, phase, start } = fleet(10, {}, { seed });
      await start();
      world.slow('m8', delayMs);
      await world.run(30_000);
      world.powerOff('m9');
      const others = clusters.slice(0, 8);
      sumMs += (
        await phase(() => others.every(({ members }) => members.get('m9')!.status === 'dead'))
      ).ms;
    }
    return sumMs;
  };
  expect((await foundMs(1500)) / (await foundMs(0))).toBeLessThan(1.3);
});

test('in an overload that never ends, members warn once a minute and find a loss', async () => {
  const { world, clusters, failed, warned, phase, start, countListing } = fleet(40, {});
  await start();
  for (const { name } of world.processes) if (name !== 'm0') world.throttle(name, 0.001);
  for (let version = 0; version < 60; version++) {
    for (const cluster of clusters) cluster.setTags({ version: `${version}` });
    await world.run(5000);
  }
  const counts = Map.groupBy(warned, (name) => name);
  expect([counts.has('m0'), counts.size]).toEqual([false, 39]);
  expect(Math.max(...counts.values().map(({ length }) => length))).toBeLessThanOrEqual(5);
  expect(failed).toEqual([]);
  world.powerOff('m39');
  await phase(() => countListing(39).length === 39);
});

test('members with 0.5 % of a core each keep counting under a lock', async () => {
  const world = new World({ cpu: { quota: 0.005 } });
  onTestFinished(() => world.close());
  const counts: number[] = [];
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    world.start(name, async (io) => {
      const options = { name, seeds: ['a', 'b', 'c'], bind: '0.0.0.0:7946', insecure: true };
      const cluster = await io.joinCluster({ ...options, retry: true });
      const count = async (): Promise<void> => {
        const next = Number(cluster.map.get('count') ?? 0) + 1;
        await cluster.map.set('count', next);
        counts.push(next);
      };
      if (name < 'c') return;
      for (; ; await io.sleep(1000)) await cluster.lock('count', count).catch(() => {});
    });
  }
  await world.run(120_000);
  expect(counts.length).toBeGreaterThan(60);
  expect(counts).toEqual([...new Set(counts)].sort((a, b) => a - b));
});
