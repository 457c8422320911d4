/** One of the processes of `cache.ts`. A request runs a work on its cache, and gets the counts. */
import { openSync, readSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

import { Xoshiro128 } from '../../src/core/index.ts';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { runServer } from '../adapters/server-processes.ts';
import { heldBytes } from '../support/held-bytes.ts';
import { CLIENTS, type Client, type ClientName, type Row } from './clients.ts';

export type Counts = Partial<Record<'calls' | 'loads' | 'stale' | 'delayMs' | 'bytes', number>>;
export type WorkName = keyof typeof WORKS;

const [clientName, redisUrl, deletionsFile] = process.argv.slice(2) as [ClientName, string, string];
/** For each key, the time of a call of `delete` that has returned. All processes share the file. */
const deletions = openSync(deletionsFile, 'r+');
const KEYS = 1000;
const CALLERS = 16;

const WORKS = {
  async hits(client: Client): Promise<Counts> {
    const keys = Array.from({ length: KEYS }, (_, i) => `hit:${i}`);
    const load = (): Promise<Row> => loadRow(1);
    const untilMs = now() + 500;
    let calls = 0;
    await inParallel(CALLERS, async () => {
      while (now() < untilMs) {
        for (let i = 0; i < 50; i++) await client.getOrLoad(keys[calls++ % KEYS]!, load);
        await nextTurn();
      }
    });
    return { calls };
  },

  async rush(client: Client, round: number): Promise<Counts> {
    let loads = 0;
    await inParallel(250, () => client.getOrLoad(`rush:${round}`, () => (loads++, loadRow(50))));
    return { loads };
  },

  mix: mixOf(5, 1),
  'mix-slow': mixOf(5, 10),
  'mix-calm': mixOf(0.5, 1),
  'mix-calm-slow': mixOf(0.5, 10),

  delete: (client: Client): Promise<Counts> => delayOf((key) => client.delete(key)),

  async flood(_: Client, keys: number, cluster: Cluster): Promise<Counts> {
    const before = heldBytes();
    const cache = cluster.cache('flood', { bytesMax: 64e6 });
    let bytes = 0;
    for (let i = 1; i <= keys; i++) {
      // Each quarter has another kind of entry: rows, numbers, rows with a tag, and bytes.
      const kind = Math.floor((4 * (i - 1)) / keys);
      const load = (): unknown => [rowAt(i), i, rowAt(i), new Uint8Array(100)][kind];
      await cache.getOrLoad(`row:${i}`, load, { tags: kind === 2 ? [`user:${i}`] : [] });
      await cache.get(`row:${i}`);
      if (i % (keys / 20) === 0) bytes = Math.max(bytes, heldBytes() - before);
    }
    return { bytes };
  },
};

await runServer((cluster) => {
  const opening = CLIENTS[clientName](cluster, redisUrl);
  return createServer(({ url }, response) => {
    const [, work, number] = url!.split('/');
    void opening
      .then((client) => WORKS[work as WorkName](client, Number(number), cluster))
      .then((counts) => response.end(JSON.stringify(counts)));
  });
});

/** All caches get the same calls. Key number k has a share of about 1 / k. */
function mixOf(deletesPercent: number, loadMs: number) {
  return async (client: Client, round: number, { name }: Cluster): Promise<Counts> => {
    const random = new Xoshiro128(round, name);
    const counts = { calls: 0, loads: 0, stale: 0 };
    await inParallel(CALLERS, async () => {
      const time = new Float64Array(1);
      while (counts.calls < 10_000) {
        counts.calls++;
        const index = Math.floor(KEYS ** random.float());
        if (random.float() < deletesPercent / 100) {
          time[0] = now();
          await client.delete(`mix:${index}`);
          writeSync(deletions, time, 0, 8, 8 * index);
        } else {
          readSync(deletions, time, 0, 8, 8 * index);
          const row = await client.getOrLoad(
            `mix:${index}`,
            () => (counts.loads++, loadRow(loadMs)),
          );
          if (row.atMs < time[0]!) counts.stale++;
        }
      }
    });
    return counts;
  };
}

async function delayOf(remove: (key: string) => Promise<unknown>): Promise<Counts> {
  const delays: number[] = [];
  while (delays.length < 2000) {
    const startMs = now();
    await remove(`deleted:${delays.length}`);
    delays.push(now() - startMs);
  }
  return { delayMs: median(sorted(delays)) };
}

function loadRow(durationMs: number): Promise<Row> {
  return sleep(durationMs, rowAt(now()));
}

/** About 200 bytes of JSON. */
function rowAt(atMs: number): Row {
  const fields = {
    id: 7,
    email: 'user@example.com',
    roles: ['reader', 'editor'],
    isActive: true,
    about: 'x'.repeat(90),
  };
  return { atMs, ...fields };
}

function inParallel(count: number, run: () => Promise<unknown>): Promise<unknown> {
  return Promise.all(Array.from({ length: count }, run));
}

function now(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
