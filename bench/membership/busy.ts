/** Steady writes, a burst of tags and a returning minority, on several simulated networks. */
import { World } from '../../src/entries/testing.ts';
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import type { BurstOptions } from '../../src/lab/studies/burst/burst-setting.ts';
import { burst } from '../../src/lab/studies/burst/burst.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { NETWORKS, type Network } from '../support/networks.ts';

/** Up to 32 members send their writes directly, and more use gossip or syncs. */
const SIZES = [30, 40] as const;
const VALUE_LENGTH = 100;
const SPAN_MS = 10_000;

export async function* busy({ quick }: BenchOptions): AsyncIterable<Measurement> {
  const seedsOf = (most: number) => Array.from({ length: quick ? 1 : most }, (_, i) => i + 1);
  const scale = quick ? 0.1 : 1;
  for (const [name, network] of Object.entries(NETWORKS)) {
    const ratios: number[] = [];
    for (const seed of seedsOf(5)) {
      const small = await writeTraffic(SIZES[0], seed, network);
      ratios.push((await writeTraffic(SIZES[1], seed, network)) / small);
    }
    yield {
      what: `traffic of steady writes at ${SIZES[1]} members, against ${SIZES[0]}, ${name}`,
      on: `${ratios.length} seeds`,
      measured: spreadText(ratios, (ratio) => `${ratio.toFixed(1)} ×`),
      target: '–',
    };
    const tags = { change: 'tags', nodes: 1000 * scale, ...network } as const;
    yield burstLine(`${count(tags.nodes)} members change a tag, ${name}`, tags, seedsOf(3));
    const merge = { change: 'merge', nodes: 2000 * scale, count: 10, ...network } as const;
    yield burstLine(`10 of ${count(merge.nodes)} return, ${name}`, merge, seedsOf(3));
  }
}

/** Bytes that each member sends while all of them write one key every second. */
async function writeTraffic(size: number, seed: number, network: Network): Promise<number> {
  const world = new World({ seed, network });
  for (let i = 0; i < size; i++) {
    world.start(`a${i}`, async (io) => {
      const { state } = await io.joinCluster({ name: io.name, seeds: ['a0'] });
      await io.sleep(1000 * io.random());
      for (let n = 0; ; n++) {
        state.set('load', String(n).padStart(VALUE_LENGTH, '0'));
        await io.sleep(1000);
      }
    });
  }
  await world.run(SPAN_MS);
  const before = world.counts.counters.bytes;
  await world.run(SPAN_MS);
  const bytes = world.counts.counters.bytes - before;
  world.close();
  return bytes / size;
}

function burstLine(
  what: string,
  options: Omit<BurstOptions, 'seed'>,
  seeds: number[],
): Measurement {
  const runs = seeds.map((seed) => burst({ ...options, crash: 0, seed }));
  const times = runs.map(({ agreedMs }) => agreedMs ?? Infinity);
  const traffic = runs.map(({ bytesPerNode }) => bytesPerNode / 1000);
  return {
    what,
    on: `${runs.length} seeds`,
    measured: `${spreadText(times, seconds)}; ${spreadText(traffic, (kB) => `${count(kB)} kB`)}`,
    target: 'no false failure',
    met: runs.every(({ falseFailures, finished }) => finished && falseFailures === 0),
  };
}

function spreadText(values: readonly number[], textOf: (value: number) => string): string {
  return `${textOf(median(sorted(values)))} (worst: ${textOf(Math.max(...values))})`;
}
