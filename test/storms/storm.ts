/**
 * A storm: five programs run for two simulated minutes, under six overlapping faults of one kind.
 */
import { Xoshiro128 } from '../../src/core/index.ts';
import { World, type Cluster, type Io, type TimedFault } from '../../src/entries/testing.ts';
import { drawTroubles } from '../../src/sim/testing/troubles.ts';

export const NAMES = ['a', 'b', 'c', 'd', 'e'];
export const STORM_KINDS = [
  'none',
  'crash',
  'power-off',
  'pause',
  'starve',
  'partition',
  'one-way-cut',
  'loss',
  'slow',
  'clock steps',
  'mixed',
] as const;
export type StormKind = (typeof STORM_KINDS)[number];

/** Faults and the work of the programs begin and end at these times. */
export const FROM_MS = 10_000;
export const UNTIL_MS = 130_000;
/** Time to recover after the last fault. */
const CALM_MS = 45_000;
const FAULTS = 6;

export class Storm {
  readonly world: World;
  readonly #clusters = new Map<string, Cluster>();

  constructor(kind: StormKind, seed: number) {
    this.world = new World({ seed, faults: faultsOf(kind, seed) });
  }

  /** Nodes that have joined and are neither down nor paused. */
  get running(): Cluster[] {
    return this.world.processes.flatMap(({ name, state }) =>
      state === 'running' ? (this.#clusters.get(name) ?? []) : [],
    );
  }

  /** Calls `sample` ten times a second during the faults. */
  sample(sample: () => void): void {
    for (let atMs = FROM_MS; atMs < UNTIL_MS; atMs += 100) this.world.at(atMs, sample);
  }

  /** Calls `step` at intervals during the faults, while the program runs. */
  async repeat({ sleep }: Io, intervalMs: number, step: () => void): Promise<void> {
    for (
      await sleep(FROM_MS - this.world.elapsedMs);
      this.world.elapsedMs < UNTIL_MS;
      await sleep(intervalMs)
    )
      step();
  }

  /** Half of the restarts find an empty disk. */
  async run(program: (cluster: Cluster, io: Io) => unknown): Promise<void> {
    for (const name of NAMES) {
      this.world.start(name, async (io) => {
        io.signal.addEventListener('abort', () => this.#clusters.delete(name));
        const options = {
          name,
          seeds: NAMES,
          dataDir: '/data',
          startAloneAfterMs: 2000,
          retry: true,
        };
        const cluster = await io.joinCluster(options);
        this.#clusters.set(name, cluster);
        await program(cluster, io);
      });
    }
    await this.world.run(UNTIL_MS + CALM_MS);
  }
}

/** Sums the counts of storms with the seeds from 1 to `seeds`. */
export async function sumOfStorms<C extends Record<string, number>>(
  measure: (storm: Storm) => Promise<C>,
  kind: StormKind,
  seeds: number,
): Promise<C> {
  const all: C[] = [];
  for (let seed = 1; seed <= seeds; seed++) all.push(await measure(new Storm(kind, seed)));
  return sumOf(all);
}

export function sumOf<C extends Record<string, number>>(all: readonly C[]): C {
  const sums: Record<string, number> = {};
  for (const counts of all) {
    for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
  }
  return sums as C;
}

function faultsOf(kind: StormKind, seed: number): TimedFault[] {
  const options = { count: FAULTS, fromMs: FROM_MS, untilMs: UNTIL_MS };
  if (kind === 'none') return [];
  if (kind === 'clock steps') return clockSteps(seed);
  if (kind === 'mixed') return [...drawTroubles(NAMES, seed, options).flat(), ...clockSteps(seed)];
  return drawTroubles(NAMES, seed, { ...options, kinds: [kind] }).flat();
}

/** The clock of one machine is wrong again and again, by up to a minute in either direction. */
function clockSteps(seed: number): TimedFault[] {
  const random = new Xoshiro128(seed, 'clock steps');
  const node = NAMES[random.below(NAMES.length)]!;
  const spanMs = (UNTIL_MS - FROM_MS) / FAULTS;
  return Array.from({ length: FAULTS }, (_, i): TimedFault[] => {
    const byMs = random.below(120_000) - 60_000;
    const endMs = FROM_MS + (i + 1) * spanMs;
    return [
      { atMs: endMs - 1 - random.below(spanMs), type: 'wall-jump', node, byMs },
      { atMs: endMs, type: 'wall-jump', node, byMs: -byMs },
    ];
  }).flat();
}
