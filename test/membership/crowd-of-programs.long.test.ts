/** What `joinCluster` resolves with when a seed admits many programs together. */
import { expect, test, type TestContext } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import { World } from '../../src/entries/testing.ts';

const OLDER = ['a', 'b', 'c'];
const CROWD = Array.from({ length: 90 }, (_, i) => `new${i}`);
const KEYS = 50;

interface Setting {
  readonly seeds: readonly string[];
  readonly identity?: true;
  readonly zones?: boolean;
}

function setUp({ onTestFinished }: TestContext, { seeds, identity, zones = false }: Setting) {
  const world = new World();
  onTestFinished(() => world.close());
  const clusters = new Map<string, Cluster>();
  const start = (names: readonly string[], onJoin: (cluster: Cluster) => void = () => {}) => {
    for (const [i, name] of names.entries()) {
      const options = { name, seeds, tags: { zone: `z${i % 3}` }, tuning: { zones } };
      world.start(
        name,
        async ({ joinCluster }) => {
          const cluster = await joinCluster({ ...options, startAloneAfterMs: 2000 });
          clusters.set(name, cluster);
          onJoin(cluster);
        },
        identity && { identity },
      );
    }
    return world.until(() => names.every((name) => clusters.has(name)));
  };
  const sizes = () => new Set(Array.from(clusters.values(), ({ members }) => [...members].length));
  return { world, clusters, start, sizes };
}

test.for<Setting>([
  { seeds: ['a'] },
  { seeds: OLDER },
  { seeds: ['a'], identity: true },
  { seeds: ['a'], zones: true },
])('each has the older members, the map and only new events: %o', async (setting, context) => {
  const { world, clusters, start, sizes } = setUp(context, setting);
  await start(OLDER);
  const c = clusters.get('c')!;
  c.state.set('load', 1);
  for (let key = 0; key < KEYS; key++) await world.until(c.map.set(`${key}`, key));
  await world.until(c.topic('news').publish('old'));
  await world.run(5000);

  const [atJoin, events] = [new Set<string>(), [] as unknown[]];
  await start(CROWD, (cluster) => {
    const older = OLDER.filter((name) => cluster.members.get(name) !== undefined);
    atJoin.add(`${older.length} ${[...cluster.map].length} ${cluster.everywhere.sum('load')}`);
    cluster.topic('news').on((notice) => events.push(notice.type === 'event' && notice.value));
  });
  expect(atJoin).toEqual(new Set([`${OLDER.length} ${KEYS} 1`]));
  expect(world.counts.marks.get('wave')).toBeGreaterThan(0);

  await world.until(c.topic('news').publish('new'));
  await world.run(5000);
  expect(sizes()).toEqual(new Set([OLDER.length + CROWD.length]));
  expect(events).toEqual(CROWD.map(() => 'new'));
  expect(world.log.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});

test('a crowd and its seeds start together', async (context) => {
  const { world, clusters, start, sizes } = setUp(context, { seeds: OLDER });
  await start([...OLDER, ...CROWD]);
  await world.run(3000);
  expect(sizes()).toEqual(new Set([OLDER.length + CROWD.length]));
  await world.until(Promise.all(Array.from(clusters.values(), ({ synced }) => synced)), 1000);
  expect(world.log.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});
