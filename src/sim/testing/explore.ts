import { UsageError } from '../../core/index.ts';
import type { NetworkModel } from '../../core/network/network.ts';
import { drawTroubles, type Trouble, type TroubleOptions } from './troubles.ts';
import { describeWorld, faultText, WorldError, type TimedFault } from './world-error.ts';
import { World } from './world.ts';

/** Options for {@link explore}. */
export interface Exploration {
  /** A list of random seeds to test, or a count `n` to test seeds 1 to `n`. */
  readonly seeds: number | readonly number[];
  /**
   * The test to run in each world: start programs, advance time and assert. It fails if it throws.
   */
  readonly test: (world: World) => unknown;
  /**
   * Options for random faults, generated per seed, or a fixed list of faults for all seeds.
   * Default: random.
   */
  readonly faults?: TroubleOptions | readonly TimedFault[];
  /** Network model for each world. Default: the same as for `World`. */
  readonly network?: Partial<NetworkModel>;
}

/** Result of a successful exploration. */
export interface Explored {
  /** Number of worlds that were run. */
  readonly runs: number;
  /** Total simulated time across all worlds, in milliseconds. */
  readonly elapsedMs: number;
}

/** Thrown by `explore` when a seed fails. Its faults are shrunk to a minimal failing set. */
export class ExploreError extends Error {
  override readonly name: string = 'ExploreError';
  /** Random seed of the world that failed. */
  readonly seed: number;
  /** Faults that reproduce the failure, together with `seed`. */
  readonly faults: readonly TimedFault[];

  constructor({ seed, troubles, error, text }: ExploreFailure, passed: number, note: string) {
    const faults = troubles.flat();
    const lines = faults.map((fault) => `    ${faultText(fault)},`);
    const list = lines.length === 0 ? '[]' : `[\n${lines.join('\n')}\n  ]`;
    const after = passed === 0 ? '' : ` after ${passed} passed`;
    super(
      `seed ${seed} failed${after}: ${text}\n${note}, pass this to \`explore\`:\n` +
        `  seeds: [${seed}],\n  faults: ${list},`,
      { cause: error },
    );
    this.seed = seed;
    this.faults = faults;
  }
}

interface ExploreFailure {
  readonly seed: number;
  readonly troubles: readonly Trouble[];
  readonly error: unknown;
  /** The error and a dump of the simulation state. */
  readonly text: string;
  readonly trace: string;
}

interface ExploreRun {
  readonly troubles: readonly Trouble[];
  readonly elapsedMs: number;
  readonly failure: ExploreFailure | undefined;
}

/**
 * Runs a test in many worlds, each with its own seed and random faults. On the first failure, it
 * shrinks the case by rerunning that world with fewer faults, until no more can be removed.
 *
 * @example
 * await explore({
 *   seeds: 20,
 *   async test(world) {
 *     const clusters: Cluster[] = [];
 *     for (const [i, name] of ['a', 'b', 'c'].entries()) {
 *       world.start(name, async (io) => (clusters[i] = await io.joinCluster({ retry: true })));
 *     }
 *     await world.run(120_000); // By default, all faults end within 70 s.
 *     for (const { members } of clusters) assert.equal(members.size, 3);
 *   },
 * });
 *
 * @throws ExploreError
 */
export async function explore(exploration: Exploration): Promise<Explored> {
  const { seeds, faults = {} } = exploration;
  let runs = 0;
  let elapsedMs = 0;
  for (const seed of seedsOf(seeds)) {
    const draw = isList(faults)
      ? () => [faults] // The given faults are left out together or not at all.
      : (processes: readonly string[]) => drawTroubles(processes, seed, faults);
    const run = await runSeed(exploration, seed, draw);
    if (run.failure !== undefined) throw await shrinkFailure(exploration, run.failure, runs);
    runs++;
    elapsedMs += run.elapsedMs;
  }
  return { runs, elapsedMs };
}

async function runSeed(
  { test, network }: Exploration,
  seed: number,
  draw: (processes: readonly string[]) => readonly Trouble[],
): Promise<ExploreRun> {
  let troubles: readonly Trouble[] = [];
  const world = new World({
    seed,
    ...(network && { network }),
    faults(processes) {
      troubles = draw(processes);
      return troubles.flat();
    },
  });
  let failure: ExploreFailure | undefined;
  try {
    await test(world);
  } catch (error) {
    const text = `${summaryOf(error)}\n${describeWorld({ ...world.standing(), faults: [] })}`;
    failure = { seed, troubles, error, text, trace: world.trace() };
  }
  const { elapsedMs } = world;
  world.close();
  return { troubles, elapsedMs, failure };
}

/** Removes faults as long as the test fails. It may then fail in another way. */
async function shrinkFailure(
  exploration: Exploration,
  first: ExploreFailure,
  passed: number,
): Promise<ExploreError> {
  const { seed } = first;
  const again = await runSeed(exploration, seed, () => first.troubles);
  if (again.failure?.trace !== first.trace) return new ExploreError(first, passed, NOT_REPEATABLE);
  let failure = first;
  for (let size = failure.troubles.length; size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < failure.troubles.length;) {
      const fewer = failure.troubles.toSpliced(at, size);
      const run = await runSeed(exploration, seed, () => fewer);
      if (run.failure === undefined) at += size;
      else failure = run.failure;
    }
  }
  const all = first.troubles.length;
  const left = failure.troubles.length;
  const shrunk = left < all ? ` with ${left} of its ${all} faults` : '';
  return new ExploreError(failure, passed, `To reproduce it${shrunk}`);
}

const NOT_REPEATABLE =
  'The failure is not deterministic: the test depends on something outside `io`, such as ' +
  'Date, Math.random, real timers, or state left by an earlier run.\nTo retry it';

function* seedsOf(seeds: number | readonly number[]): Iterable<number> {
  if (typeof seeds === 'object') return yield* seeds;
  if (!(Number.isFinite(seeds) && seeds >= 1)) {
    throw new UsageError(
      'BAD_OPTION',
      `seeds: expected a list or a count of at least 1, not ${seeds}`,
    );
  }
  for (let seed = 1; seed <= seeds; seed++) yield seed;
}

function isList(faults: TroubleOptions | readonly TimedFault[]): faults is readonly TimedFault[] {
  return Array.isArray(faults);
}

function summaryOf(error: unknown): string {
  if (error instanceof WorldError) return error.summary;
  return error instanceof Error ? error.message : String(error);
}
