/** Programs with locks and jobs in a world, on the whole protocol. */
import { expect, test, vi } from 'vitest';
import { worldCluster } from '../../../test/support/world-cluster.ts';
import { SILENT } from '../../core/logger.ts';
import type { Singleton } from '../../features/locks/api/locks.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Io } from '../../cluster/io.ts';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { explore } from './explore.ts';
import { memoryReferee } from './memory-referee.ts';
import { World } from './world.ts';

const NAMES = ['a', 'b', 'c'];

function startAll(world: World, options?: DiscoveryOptions): Map<string, Cluster> {
  const nodes = new Map<string, Cluster>();
  for (const name of NAMES) {
    world.start(name, async ({ joinCluster }) => nodes.set(name, await joinCluster(options)));
  }
  return nodes;
}

test('nodes without a name find each other, and grant locks at once', async () => {
  const world = new World();
  const nodes = startAll(world);
  world.start('other', ({ joinCluster }) => joinCluster({ cluster: 'another' }));
  await world.until(() => nodes.size === 3, 3000);
  const b = nodes.get('b')!;
  expect(
    await world.until(
      b.lock('x', () => 'held'),
      1000,
    ),
  ).toBe('held');
  await world.run(2000);
  expect([...b.members].map(({ name }) => name).sort()).toEqual(NAMES);
});

test('nodes that start apart grant nothing until they meet', async () => {
  const world = new World();
  const nodes = startAll(world);
  world.partition([['a']]);
  await world.run(20_000);
  const states = (): string[] => [...nodes.values()].map(({ lockStatus }) => lockStatus.state);
  expect(states()).toEqual(['blocked', 'blocked', 'blocked']);
  world.heal();
  await world.until(() => nodes.get('a')!.members.size === 3, 60_000);
  await world.run(2000);
  expect(states()).toEqual(['ready', 'ready', 'ready']);
});

test.each([
  [{ seedsStaleMs: 30_000 }, 32],
  [{ seeds: ['a', 'b'] }, 12],
])('with %j the first lock comes after %i s', async (options, seconds) => {
  const world = new World();
  const nodes = startAll(world, options);
  await world.until(() => nodes.size === 3);
  await world.until(nodes.get('c')!.lock('x', () => {}));
  expect(Math.floor(world.elapsedMs / 1000)).toBe(seconds);
});

test('under random faults a singleton has rising tokens, and no job runs twice', async () => {
  async function check(world: World): Promise<void> {
    const [tokens, runs]: [number[], number[]] = [[], []];
    async function program({ joinCluster, sleep }: Io): Promise<void> {
      const cluster = await joinCluster();
      cluster.singleton('importer', async ({ signal, token }) => {
        tokens.push(token);
        for (let i = 0; i < 5 && !signal.aborted; i++) await sleep(500);
      });
      for (;;) {
        const due = (Math.floor(cluster.wallMs / 2000) + 1) * 2000;
        await cluster.runOnce(`report/${due}`, { due }, () => runs.push(due));
      }
    }
    for (const name of NAMES) world.start(name, program, { restartAfterMs: 1000 });
    await world.run(100_000);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(runs).toEqual([...new Set(runs)]);
    const before = [tokens.length, runs.length] as const;
    await world.run(6000);
    expect([tokens.length > before[0], runs.length - before[1]]).toEqual([true, 3]);
  }
  expect(await explore({ seeds: 5, test: check })).toMatchObject({ runs: 5 });
});

test('a node outside the seeds knows the leader when it has the list of locks', async () => {
  const { nodes, world } = await worldCluster(['a', 'b', 'c', 'd']);
  await world.until(
    nodes.a.lock('x', () => {}),
    60_000,
  );
  await world.run(20_000);
  const { d } = nodes;
  expect(await world.until(d.locks().then(() => d.lockStatus.state))).toBe('ready');
});

test('a singleton that awaits its own stop causes a warning', async () => {
  const logger = { ...SILENT, warn: vi.fn<() => void>() };
  const { nodes, world } = await worldCluster(['a'], { logger });
  const singleton: Singleton = nodes.a.singleton('x', () => singleton.stop());
  await world.run(30_000);
  expect(logger.warn).toHaveBeenLastCalledWith(expect.stringContaining('stop()'));
});

test.each([1, 2, 3])('30 nodes find their first leader with 10 %% loss, seed %i', async (seed) => {
  const world = new World({ seed, network: { loss: 0.1 } });
  const nodes: Cluster[] = [];
  for (let i = 0; i < 30; i++) {
    world.start(`n${i}`, async ({ joinCluster }) =>
      nodes.push(await joinCluster({ logger: SILENT })),
    );
  }
  await world.run(15_000);
  expect(nodes.filter(({ lockStatus }) => lockStatus.state === 'ready').length).toBeGreaterThan(25);
});

test('the log says once why the first lock of a referee waits', async () => {
  const world = new World();
  const lines: string[] = [];
  const logger = { ...SILENT, info: (text: string) => lines.push(text) };
  world.start('a', async ({ joinCluster }) => {
    const cluster = await joinCluster({ name: 'a', referee: memoryReferee(), logger });
    await cluster.lock('x', () => lines.push('held'));
  });
  await world.until(() => lines.includes('held'));
  expect(lines.filter((line) => /may still be held for another \d+ s/.test(line))).toHaveLength(1);
});

test('the wait for the first leader of a stale list is no warning', async () => {
  const world = new World();
  const nodes = startAll(world, { seedsStaleMs: 10_000 });
  await world.until(() => nodes.size === 3);
  await world.until(nodes.get('a')!.lock('x', () => {}));
  const levels = world.log
    .filter(({ text }) => text.startsWith('no lock'))
    .map(({ level }) => level);
  expect(new Set(levels)).toEqual(new Set(['info']));
});
