/** One seed of the search in locks: faults, then a calm in which locks and jobs must work again. */
import { BROKEN, Xoshiro128 } from '../../../core/index.ts';
import { REFUSING } from '../../../features/locks/voters/election.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';
import { WALL_START_MS } from '../../../sim/engine/sim-env.ts';
import { RunError } from '../../../sim/run-error.ts';
import { overloadsOf, type OverloadOptions } from '../search/overloads.ts';
import { EXCEPTION } from '../search/search.ts';
import { CANDIDATE_SEQUENCES } from './candidate-sequences.ts';
import { flipLinks, LINKED_MACHINES } from './flipping-links.ts';
import { DnsSource, SeedsSource } from './list-sources.ts';
import type { LockProcess } from './lock-process.ts';
import { tickKey } from './lock-program.ts';
import { LockWorld, type LockWorldOptions } from './lock-world.ts';
import { REFEREE_SEQUENCES } from './referee-sequences.ts';
import { SEQUENCES, type Sequence } from './sequences.ts';
import { runSleepyStorm, runStorm } from './storm.ts';
import { UPGRADE_SEQUENCES } from './upgrade-sequences.ts';
import { runUpgrades } from './upgrades.ts';

const KINDS = {
  dns: { source: 'dns', run: runStorm, weight: 20 },
  seeds: { source: 'seeds', run: runStorm, weight: 10 },
  'one-machine': { source: 'one-machine', run: runStorm, weight: 20 },
  table: { source: 'table', run: runStorm, weight: 20 },
  links: { source: 'one-machine', run: flipLinks, weight: 20, machines: LINKED_MACHINES },
  'file-referee': { source: 'one-machine', release: 'referee', run: runStorm, weight: 20 },
  postgres: { source: 'table', release: 'referee', run: runStorm, weight: 25 },
  kubernetes: { source: 'none', release: 'referee', run: runStorm, weight: 25 },
  'idle-referee': { source: 'none', release: 'referee', run: runSleepyStorm, weight: 15 },
  'upgrade-dns': { source: 'dns', run: runUpgrades, weight: 10 },
  'upgrade-one-machine': { source: 'one-machine', run: runUpgrades, weight: 10 },
  'upgrade-table': { source: 'table', run: runUpgrades, weight: 10 },
  ...SEQUENCES,
  ...CANDIDATE_SEQUENCES,
  ...REFEREE_SEQUENCES,
  ...UPGRADE_SEQUENCES,
} as const;

interface Kind extends Sequence {
  /** How often it is drawn. Default 1. */
  readonly weight?: number;
  readonly machines?: number;
}

export type LockRunKind = keyof typeof KINDS;
export const LOCK_RUN_KINDS = Object.keys(KINDS) as LockRunKind[];

export interface LockRunOptions
  extends OverloadOptions, Pick<LockWorldOptions, 'trace' | 'createOldLocks'> {
  /** Default: drawn from the seed. */
  readonly kind?: LockRunKind | undefined;
}

export interface LockRun {
  readonly seed: number;
  readonly kind: LockRunKind;
  /** The first one, if any. */
  readonly violation: Violation | undefined;
  /** True if a token fell or a job repeated after a founding with clocks that were behind. */
  readonly isExcused: boolean;
  readonly counts: LockWorld['counts'];
  readonly traceHash: string;
}

export function runLockSeed({ seed, kind = kindOf(seed), ...options }: LockRunOptions): LockRun {
  const { run, ...place }: Kind = KINDS[kind];
  // The other kinds are scripts that depend on their timing.
  const overloads = STORMS.has(run) ? overloadsOf({ ...options, seed }) : undefined;
  const world = new LockWorld({ ...place, ...options, seed, overloads });
  let violation: Violation | undefined;
  try {
    run(world);
    violation = world.violation ?? recover(world) ?? brokenInvariant(world);
  } catch (error) {
    if (!(error instanceof RunError)) throw error;
    violation = { checker: EXCEPTION, atMs: error.elapsedMs, node: '', text: error.summary };
  }
  const { isExcused, counts, simulation } = world;
  return { seed, kind, violation, isExcused, counts, traceHash: simulation.traceHash };
}

function kindOf(seed: number): LockRunKind {
  return WEIGHTED[new Xoshiro128(seed, 'kind of lock run').below(WEIGHTED.length)]!;
}

/** Ends all faults. Then the singleton must run, a job too, and each process must get a lock. */
function recover(world: LockWorld): Violation | undefined {
  const { source } = world;
  const endMs = world.elapsedMs + RECOVERY_MS;
  const asked = new Set<LockProcess>();
  const served = new Set<LockProcess>();
  world.log?.('all faults end');
  world.onMoment = undefined;
  world.network.healAll();
  let problem: string | undefined;
  do {
    const seeds = source instanceof SeedsSource ? source.seeds : [];
    for (const seed of seeds) if (seed.process === undefined) world.start(seed);
    if (source instanceof DnsSource) followAdvice(world, source);
    if (world.live.length === 0) world.start();
    for (const process of world.live.filter((each) => !asked.has(each))) {
      asked.add(process);
      process.run(() => world.programOf(process).touch('last', () => served.add(process)));
    }
    world.runFor(STEP_MS);
    problem = problemOf(world, served);
  } while (problem !== undefined && world.violation === undefined && world.elapsedMs < endMs);
  if (problem === undefined || world.violation !== undefined) return world.violation;
  const text = `${RECOVERY_MS / 1000} s after the last fault, ${problem}`;
  world.log?.(`VIOLATION: ${text}`);
  return { checker: 'recovery', atMs: world.elapsedMs, node: '', text };
}

/** Acts as an operator would on the errors of the locks, and on nothing else. */
function followAdvice({ live }: LockWorld, source: DnsSource): void {
  for (const { address, reason } of live.flatMap(({ locks }) => locks.voters.election.blockers))
    if (reason === REFUSING) source.removeEmpty(address);
}

function problemOf(world: LockWorld, served: ReadonlySet<LockProcess>): string | undefined {
  if (world.holder === undefined) return 'the singleton is not running';
  const unserved = world.live.find((process) => !served.has(process));
  if (unserved !== undefined) return `${unserved.name} cannot acquire a lock`;
  const dueMs = WALL_START_MS + (Math.floor(world.elapsedMs / 1000) - 1) * 1000;
  // Jobs wait until the time of a clock that was ahead has come.
  return world.history.hasRun(tickKey(dueMs)) || world.areClocksBehind
    ? undefined
    : 'jobs are not running';
}

function brokenInvariant({ simulation, elapsedMs }: LockWorld): Violation | undefined {
  const text = [...simulation.marks.keys()].find((mark) => mark.startsWith(BROKEN));
  return text === undefined
    ? undefined
    : { checker: 'invariants', atMs: elapsedMs, node: '', text };
}

const STORMS = new Set<Kind['run']>([runStorm, runSleepyStorm, runUpgrades]);
const WEIGHTED = LOCK_RUN_KINDS.flatMap((kind) => {
  const { weight = 1 }: Kind = KINDS[kind];
  return Array.from({ length: weight }, () => kind);
});
/** A machine without power is listed for 60 s, DNS lags by 30 s, and a founding waits 32 s. */
const RECOVERY_MS = 140_000;
const STEP_MS = 2000;
