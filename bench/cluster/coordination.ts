/** Jobs, messages, waiting writes and rings, with real processes and encryption on loopback. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { joinCluster, type JoinClusterOptions } from '../../src/entries/hearsay.ts';
import { mean, median, quantile, sorted } from '../../src/lab/statistics.ts';
import { AppProcess } from '../../test/support/app-process.ts';
import { worldCluster } from '../../test/support/world-cluster.ts';
import {
  count,
  seconds,
  seeds,
  type BenchOptions,
  type Measurement,
} from '../support/measurement.ts';

const PEER = fileURLToPath(new URL('coordination-peer.js', import.meta.url));
const COMMON = { bind: '127.0.0.1:0', secret: randomBytes(32).toString('base64') };

export async function* coordination(options: BenchOptions): AsyncGenerator<Measurement> {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
  try {
    yield* calls(options);
    yield* calls(options, folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
  yield* hashing();
  yield await failover(options);
}

async function* calls(options: BenchOptions, folder?: string): AsyncGenerator<Measurement> {
  const voters = ['a', 'b', 'c'];
  const optionsOf = (name: string): JoinClusterOptions => ({
    ...COMMON,
    name,
    ...(folder && { dataDir: join(folder, name) }),
  });
  const cluster = await joinCluster(optionsOf('driver'));
  const peers = await Promise.all(
    voters.map(async (name) => startPeer({ ...optionsOf(name), seeds: [cluster.self.address] })),
  );
  await sleep(2000);
  const runs = seeds(200, options);
  const times: number[] = [];
  for (const run of runs) {
    const job = { key: `job/${run}`, due: Date.now(), voters };
    times.push(
      ...(
        await Promise.all(voters.map(async (name) => cluster.send<number[]>(name, 'job', job)))
      ).flat(),
    );
  }
  yield {
    ...latency(`runOnce, from the call to the run, ${folder ? 'with' : 'without'} dataDir`, times),
    on: `3 voters; ${times.length} runs of ${runs.length} jobs`,
    target: 'about 5 ms',
    met: median(sorted(times)) <= 5.5 && times.length === runs.length,
  };
  const timed = async (
    what: string,
    call: (run: number) => Promise<unknown>,
  ): Promise<Measurement> => {
    const durations: number[] = [];
    for (const run of runs) {
      const startMs = performance.now();
      await call(run);
      durations.push(performance.now() - startMs);
    }
    return latency(what, durations);
  };
  if (folder !== undefined) {
    yield await timed('send and reply, 1 MiB each', async () =>
      cluster.send('a', 'echo', new Uint8Array(2 ** 20)),
    );
    yield await timed('write with 2 replicas', async (run) =>
      cluster.map.set('k', run, { replicas: 2 }),
    );
    yield await timed('durable write', async (run) => cluster.map.set('k', run, { durable: true }));
  }
  await cluster.leave();
  for (const { app } of peers) await app.kill();
}

async function* hashing(): AsyncGenerator<Measurement> {
  const names = Array.from({ length: 100 }, (_, i) => `worker-${i}`);
  const { world, nodes } = await worldCluster(names);
  const ring = nodes[names[0]!]!.ring('keys');
  const keys = Array.from({ length: 1_000_000 }, (_, i) => `tenant-${i}`);
  const on = `${ring.members.length} members, ${count(keys.length)} keys`;
  const startMs = performance.now();
  const before = keys.map((key) => ring.ownerOf(key)!.name);
  const rate = (keys.length * 1000) / (performance.now() - startMs);
  yield {
    what: 'ownerOf calls per second',
    on,
    measured: count(rate),
    target: '100,000',
    met: rate >= 100_000,
  };
  world.crash(names[1]!);
  await world.run(20_000);
  const moved = before.filter((name, i) => ring.ownerOf(keys[i]!)!.name !== name);
  const ofOthers = moved.filter((name) => name !== names[1]).length;
  const percent = (part: number): string => `${((100 * part) / keys.length).toFixed(2)} %`;
  yield {
    what: 'keys that move after a crash',
    on,
    measured: `${percent(moved.length)}, ${ofOthers} of other members`,
    target: 'only its share, 1/N',
    met: moved.length > 0 && ofOthers === 0,
  };
  const shares = sorted(names.map((name) => before.filter((owner) => owner === name).length));
  yield {
    what: 'share of a member: least, mean, most',
    on,
    measured: [shares[0]!, mean(shares), shares.at(-1)!].map(percent).join(', '),
    target: '',
  };
}

/** Four clusters run side by side, because they mostly wait. */
async function failover(options: BenchOptions): Promise<Measurement> {
  const kills = seeds(25, options);
  const times = sorted((await Promise.all([1, 2, 3, 4].map(async () => killInTurn(kills)))).flat());
  const [half, p95] = [median(times), quantile(times, 0.95)];
  return {
    what: 'SIGKILL until all rings have new owners',
    on: `4 processes, ${times.length} kills`,
    measured: `median ${seconds(half)}, p95 ${seconds(p95)}`,
    target: '2 s, 3.5 s',
    met: half <= 2000 && p95 <= 3500,
  };
}

async function killInTurn(kills: readonly number[]): Promise<number[]> {
  const peers: Awaited<ReturnType<typeof startPeer>>[] = [];
  const secret = randomBytes(32).toString('base64');
  const times: number[] = [];
  for (const kill of kills) {
    while (peers.length < 4) {
      const name = `n${(kill + peers.length) % 4}`;
      peers.push(
        await startPeer({ ...COMMON, secret, name, seeds: peers.map(({ address }) => address) }),
      );
    }
    await sleep(2000 + Math.random() * 1000); // Any moment of a probe period.
    const { app: killed } = peers.shift()!;
    const changes = peers.map(async ({ app }) => app.line(/^ring 3/, app.lines.length));
    const startMs = performance.now();
    await Promise.all([killed.kill(), ...changes]);
    times.push(performance.now() - startMs);
  }
  for (const { app } of peers) await app.kill();
  return times;
}

async function startPeer(
  options: JoinClusterOptions,
): Promise<{ app: AppProcess; address: string }> {
  const app = new AppProcess([PEER, JSON.stringify(options)]);
  return { app, address: (await app.line(/^at (.+)/))[1]! };
}

function latency(what: string, times: readonly number[]): Measurement {
  const [half, p99] = [0.5, 0.99].map((share) => quantile(sorted(times), share).toFixed(1));
  return {
    what,
    on: `${times.length} calls`,
    measured: `median ${half} ms, p99 ${p99} ms`,
    target: '',
  };
}
