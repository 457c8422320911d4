/** `cluster.cache` beside Keyv on Redis, and beside bentocache with memory, Redis and its bus. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { installOtherCaches } from '../../test/adapters/other-caches.ts';
import { startRedis } from '../../test/adapters/redis-server.ts';
import { ServerProcesses } from '../adapters/server-processes.ts';
import { rounded } from '../load/rounds.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import type { Counts, WorkName } from './cache-server.ts';
import { CLIENTS } from './clients.ts';

/** The addresses of the processes of one cache. */
type Group = readonly string[];
type Totals = Required<Counts> & { readonly rate: number };

export async function* caches({
  quick,
  rounds = quick ? 1 : 9,
}: BenchOptions): AsyncIterable<Measurement> {
  await installOtherCaches();
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-cache-'));
  const redis = await startRedis();
  const all: ServerProcesses[] = [];
  try {
    const groups: string[][] = [];
    for (const name of Object.keys(CLIENTS)) {
      writeFileSync(join(folder, name), new Float64Array(1000));
      all.push(
        new ServerProcesses('../cache/cache-server.js', name, redis.url, join(folder, name)),
      );
      groups.push([]);
      for (let i = 0; i < 4; i++) groups.at(-1)!.push((await all.at(-1)!.start()).url);
    }
    yield* compare(groups, rounds);
    const keys = quick ? 100_000 : 1_000_000;
    const { bytes } = await run(groups[0]!.slice(0, 1), 'flood', keys);
    yield {
      what: 'largest growth of heap and buffers with a cache of 64 MB',
      on: `${count(keys)} keys with rows, numbers, tags and bytes`,
      measured: `${rounded(bytes / 1e6)} MB`,
      target: 'at most 96 MB',
      met: bytes <= 96e6,
    };
  } finally {
    await Promise.all([...all.map((processes) => processes.killAll()), redis.stop()]);
    rmSync(folder, { recursive: true });
  }
}

async function* compare(groups: readonly Group[], rounds: number): AsyncIterable<Measurement> {
  const each = (work: WorkName) =>
    inTurn(
      groups.map((group) => [group, work]),
      rounds,
    );
  const row = (what: string, on: string, figures: number[], target = '–', met?: boolean) => ({
    what: `${what}: ${Object.keys(CLIENTS).join('; ')}`,
    on: `${on}, median of ${rounds} rounds`,
    measured: figures.map(rounded).join('; '),
    target,
    ...(met !== undefined && { met }),
  });
  const hits = (await each('hits'))('rate');
  yield row(
    'hits per second',
    '4 processes with 16 callers each, rows of 200 B',
    hits,
    '50 × Keyv, 1 × bentocache',
    hits[0]! >= Math.max(50 * hits[1]!, hits[2]!),
  );
  const rush = (await each('rush'))('loads');
  yield row(
    'loads',
    '1,000 simultaneous misses of one key, a load of 50 ms',
    rush,
    '1',
    rush[0] === 1,
  );
  for (const [work, conditions] of MIXES) {
    const mix = await each(work);
    const [rates, loads, stale] = [mix('rate'), mix('loads'), mix('stale')];
    const on = `40,000 calls on 1,000 skewed keys, ${conditions}`;
    yield row('calls per second', on, rates, 'the most', rates[0] === Math.max(...rates));
    yield row('loads', conditions, loads, 'the fewest', loads[0] === Math.min(...loads));
    yield row('stale reads', conditions, stale, '0', stale[0] === 0);
  }
  const single = groups.map((group) => [group.slice(0, 1), 'delete'] as const);
  const delays = (await inTurn(single, rounds))('delayMs');
  yield row('delete latency, ms', '2,000 in a row', delays);
}

/** Runs the works in turn, after a warm-up. Returns a function that gives their medians. */
async function inTurn(works: readonly (readonly [Group, WorkName])[], rounds: number) {
  const results = works.map((): Totals[] => []);
  for (let round = 0; round < WARM_UPS + rounds; round++) {
    for (const [i, [group, work]] of works.entries())
      results[i]!.push(await run(group, work, round));
  }
  return (figure: keyof Totals): number[] =>
    results.map((totals) => median(sorted(totals.slice(WARM_UPS).map((one) => one[figure]))));
}

async function run(group: Group, work: WorkName, number: number): Promise<Totals> {
  const startMs = performance.now();
  const all = await Promise.all(
    group.map(async (url) => (await (await fetch(`${url}/${work}/${number}`)).json()) as Counts),
  );
  const sums = { calls: 0, loads: 0, stale: 0, delayMs: 0, bytes: 0 };
  for (const [name, value] of all.flatMap((counts) => Object.entries(counts)))
    sums[name as keyof Counts] += value;
  return { ...sums, rate: (1000 * sums.calls) / (performance.now() - startMs) };
}

const MIXES = [
  ['mix', '5 % deletes, loads of 1 ms'],
  ['mix-slow', '5 % deletes, loads of 10 ms'],
  ['mix-calm', '0.5 % deletes, loads of 1 ms'],
  ['mix-calm-slow', '0.5 % deletes, loads of 10 ms'],
] as const;
const WARM_UPS = 3;
