/** Runs the ring guide's sample with a lock through simulated joins and a rolling restart. */
import { compileFunction } from 'node:vm';
import { describe, expect, test, vi } from 'vitest';
import { memoryReferee, World, type Cluster, type Io } from '../../src/entries/testing.ts';
import { sampleWith, withoutTypes } from './samples.ts';

const SAMPLE = sampleWith('docs/guide/ring.md', 'countVisit');
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const TENANTS = Array.from({ length: 12 }, (_, i) => `t${i}`);
/** Long enough that keys move between a handler's read and its write. */
const WRITE_MS = 300;

const WITHOUT_LOCK = SAMPLE.replace(/cluster\.lock\(.*?=> (ring\.send\(.*?\))\)/s, '$1');
/** Returns the sample with `mutex` around the handler's body, instead of a lock around the call. */
const inHandler = (mutex: string): string =>
  WITHOUT_LOCK.replace(/=> (\{\n.*?\n\})\);/s, `=> ${mutex}(tenant, async () => $1));`);

/** Runs `code` in one process, with `stored` as the database. Returns its `countVisit`. */
function load(
  code: string,
  io: Io,
  cluster: Cluster,
  stored: Map<string, number>,
  writeMs = WRITE_MS,
) {
  const queues = new Map<string, Promise<void>>();
  const scope = {
    cluster,
    async localMutex(tenant: string, work: () => Promise<void>) {
      queues.set(tenant, Promise.resolve(queues.get(tenant)).then(work));
      return queues.get(tenant);
    },
    loadCount: async (tenant: string) => stored.get(tenant) ?? 0,
    async saveCount(tenant: string, count: number) {
      await io.sleep(writeMs);
      stored.set(tenant, count);
    },
  };
  const run = compileFunction(`${withoutTypes(code)}\nreturn countVisit;`, Object.keys(scope));
  return run(...Object.values(scope)) as (tenant: string) => Promise<unknown>;
}

/** Grows from two processes to five and restarts each, while all of them make calls. */
async function deploy(seed: number, code: string) {
  const world = new World({ seed });
  const referee = memoryReferee();
  const stored = new Map<string, number>();
  const drains = new Map<string, () => Promise<unknown>>();
  const failures: unknown[] = [];
  let acknowledged = 0;

  async function program(io: Io) {
    const cluster = await io.joinCluster({ referee, seeds: () => [...drains.keys(), io.name] });
    const countVisit = load(code, io, cluster, stored);
    const closing = new AbortController();
    const clients = TENANTS.map(async (tenant) => {
      while (!closing.signal.aborted) {
        await countVisit(tenant).then(
          () => acknowledged++,
          (error) => failures.push(error.code ?? error),
        );
        await io.sleep(io.random() * 2000);
      }
    });
    drains.set(io.name, async () => {
      closing.abort();
      return Promise.all(clients);
    });
  }

  for (const name of NAMES) {
    world.start(name, program);
    await world.run(15_000);
  }
  for (const name of NAMES) {
    await world.until(drains.get(name)!());
    await world.stop(name);
    world.restart(name);
    await world.run(5000);
  }
  await world.until(Promise.all([...drains.values()].map(async (drain) => drain())));
  const total = [...stored.values()].reduce((sum, count) => sum + count, 0);
  return { acknowledged, failures, lost: acknowledged - total };
}

describe.each([1, 2, 3])('with seed %i', (seed) => {
  test('the sample loses no update and fails no call', async () => {
    const { acknowledged, ...rest } = await deploy(seed, SAMPLE);
    expect(rest).toEqual({ failures: [], lost: 0 });
    expect(acknowledged).toBeGreaterThan(1000);
  });

  // The local mutex leaves a key's move as the only way for two handlers to overlap.
  test('without the lock, updates are lost silently', async () => {
    const { failures, lost } = await deploy(seed, inHandler('localMutex'));
    expect(failures).toEqual([]);
    expect(lost).toBeGreaterThan(0);
  });

  test('with the lock inside the handler, no handler fails', async () => {
    const { failures, lost } = await deploy(seed, inHandler('cluster.lock'));
    expect(failures).not.toContain('HANDLER_FAILED');
    // A call may time out before the first lock leader exists, and still count its visit.
    expect(lost + failures.length).toBe(0);
  });
});

test.each(['times out', 'crashes'])('a handler outlives the lock if its caller %s', async (how) => {
  const world = new World({ seed: 1 });
  const stored = new Map<string, number>();
  const writes = vi.spyOn(stored, 'set');
  const referee = memoryReferee();
  const callers = new Map<string, (tenant: string) => Promise<unknown>>();
  for (const name of ['a', 'b', 'c']) {
    world.start(name, async (io) => {
      const cluster = await io.joinCluster({ referee, seeds: () => ['a'] });
      callers.set(name, load(SAMPLE, io, cluster, stored, 60_000));
      // Only `a` owns keys, so that the handler survives its caller.
      if (name !== 'a') cluster.setTags({});
    });
  }
  await world.run(30_000);
  for (const name of ['b', 'c']) {
    void callers.get(name)!('t').catch(() => {});
    await world.run(1000);
  }
  if (how === 'crashes') world.crash('b');
  await world.run(180_000);
  expect(writes.mock.calls.map(([, count]) => count)).toEqual([1, 1]);
});
