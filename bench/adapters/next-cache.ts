import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { quantile, sorted } from '../../src/entries/lab.ts';
import { NextSite, pathsOf, type NextServer } from '../../test/adapters/next-site.ts';
import { pause } from '../support/live-agents.ts';
import { seeds, type BenchOptions, type Measurement } from '../support/measurement.ts';

/** Real Next.js servers with both handlers. One updates a tag, and all are polled over HTTP. */
export async function* nextCache(options: BenchOptions): AsyncIterable<Measurement> {
  const seed = await joinCluster({ name: 'seed', bind: '127.0.0.1:0' });
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-bench-'));
  const site = new NextSite(seed, folder);
  try {
    await site.build();
    const starts = Array.from({ length: SERVERS }, async () => site.start('standalone'));
    const servers = await Promise.all(starts);
    // Next.js loads a route at its first request.
    for (const server of servers) await server.update({ tag: 'unused' });
    for (const path of pathsOf(TAG)) {
      const times: number[] = [];
      for (const round of seeds(UPDATES, options)) {
        times.push(await measureUpdate(site, servers, servers[round % SERVERS]!, path));
      }
      const [p50, p99] = [quantile(sorted(times), 0.5), quantile(sorted(times), 0.99)];
      const kind = path.split('/').at(-2);
      yield {
        what: `${kind}: from requesting an update until new requests get new data, p50 and p99`,
        on: `${SERVERS} servers, ${times.length} updates, load ${loadavg()[0]!.toFixed(1)}`,
        measured: `${p50.toFixed(1)} ms, ${p99.toFixed(1)} ms`,
        target: `p99 ≤ ${P99_MS_MAX} ms`,
        met: p99 <= P99_MS_MAX,
      };
    }
  } finally {
    await site.close();
    await seed.leave();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the start of the first request that gets new data from the slowest server, in ms. */
async function measureUpdate(
  site: NextSite,
  servers: readonly NextServer[],
  sender: NextServer,
  path: string,
): Promise<number> {
  const readAll = async () => Promise.all(servers.map(async (server) => server.version(path)));
  await readAll();
  await pause(SETTLE_MS);
  const version = (site.versions.get(TAG) ?? 0) + 1;
  site.versions.set(TAG, version);
  if ((await readAll()).includes(version)) throw new Error(`${path} is not cached`);
  const begunMs = performance.now();
  await sender.update({ tag: TAG, profile: { expire: 0 } });
  const times = servers.map(async (server) => {
    for (;;) {
      const elapsedMs = performance.now() - begunMs;
      if ((await server.version(path)) === version) return elapsedMs;
      if (elapsedMs > LOST_MS) throw new Error(`${path} still has old data after ${LOST_MS} ms`);
    }
  });
  return Math.max(...(await Promise.all(times)));
}

const TAG = 'expired';
const SERVERS = 4;
/** For each kind of entry. */
const UPDATES = 200;
const P99_MS_MAX = 50;
/** Next.js stores an entry after it has answered. */
const SETTLE_MS = 20;
/** Longer than any repair of a lost packet. */
const LOST_MS = 10_000;
