/** Measures for how long an ordinary operation interrupts a singleton, new locks and jobs. */
import { WALL_START_MS } from '../../src/sim/engine/sim-env.ts';
import { RunError } from '../../src/sim/run-error.ts';
import type { Release } from '../../src/lab/verify/locks/lock-process.ts';
import { tickKey } from '../../src/lab/verify/locks/lock-program.ts';
import {
  LockWorld,
  type LockWorldOptions,
  type SourceName,
} from '../../src/lab/verify/locks/lock-world.ts';

export interface Operation {
  /** Default: DNS. */
  readonly source?: SourceName;
  /** Of the processes before it. Default: `voters`. */
  readonly release?: Release;
  /** Number of processes before it. */
  readonly processes: number;
  /** Whether the leader holds the singleton before it. Default: as it happens. */
  readonly isHeldByLeader?: boolean;
  readonly run: (world: LockWorld) => void;
}

export interface LockGaps {
  /** Time in which no running process holds the singleton. */
  readonly withoutHolderMs: number;
  /** Longest time between two grants of locks that nobody else wants. */
  readonly pauseMs: number;
  /** Of one job each second, for 130 s. */
  readonly jobsSkipped: number;
  /** Number of running functions that were aborted. */
  readonly lostLeases: number;
}

/** @throws RunError if the promise of locks is broken */
export function measureLockGaps(
  operation: Operation,
  seed: number,
  createOldLocks?: LockWorldOptions['createOldLocks'],
): LockGaps {
  const { source = 'dns', release, processes, isHeldByLeader } = operation;
  const world = new LockWorld({ seed, source, release, createOldLocks });
  world.hasMembers = true;
  for (let i = 0; i < processes; i++) world.after(world.choices.below(1000), () => world.start());
  const restartProbes = probeLocks(world);
  world.runUntil(START_MS - 5000);
  if (isHeldByLeader !== undefined) world.placeHolder(isHeldByLeader);
  world.runUntil(START_MS + world.choices.below(1000));
  const fromMs = world.elapsedMs;
  operation.run(world);
  const pauseMs = restartProbes();
  let [withoutHolderMs, lastMs, isHeld] = [0, fromMs, true];
  const observe = (): void => {
    if (!isHeld) withoutHolderMs += world.elapsedMs - lastMs;
    lastMs = world.elapsedMs;
    isHeld = world.holder !== undefined;
  };
  world.runUntil(fromMs + SPAN_MS, observe);
  const gaps = { withoutHolderMs, pauseMs: pauseMs(), lostLeases: world.lostLeases };
  world.runUntil(fromMs + SPAN_MS + 5000);
  const { violation } = world;
  if (violation !== undefined) throw new RunError(violation.text, seed, violation.atMs, '');
  // First processes get half a second to start.
  const firstMs = WALL_START_MS + Math.ceil((fromMs + (processes === 0 ? 500 : 0)) / 1000) * 1000;
  const keys = Array.from({ length: SPAN_MS / 1000 }, (_, i) => tickKey(firstMs + i * 1000));
  return { ...gaps, jobsSkipped: keys.filter((key) => !world.history.hasRun(key)).length };
}

/** Lets random processes take locks at intervals. Returns a function that starts a measurement. */
function probeLocks(world: LockWorld): () => () => number {
  let [longestMs, lastMs] = [0, world.elapsedMs];
  const pauseMs = (): number => Math.max(longestMs, world.elapsedMs - lastMs);
  const handleGrant = (): void => {
    longestMs = pauseMs();
    lastMs = world.elapsedMs;
  };
  const probe = (): void => {
    const able = world.live
      .filter(({ isRunning, leavesAs }) => isRunning && leavesAs === undefined)
      .filter((process) => world.programOf(process).openCalls < OPEN_CALLS_MAX);
    const process = able.length > 0 ? world.choices.pick(able) : undefined;
    const name = `probe ${process?.name}`;
    if (process !== undefined) world.programOf(process).touch(name, handleGrant);
    world.after(PROBE_MS, probe);
  };
  world.after(START_MS - 10_000, probe);
  return () => {
    [longestMs, lastMs] = [0, world.elapsedMs];
    return pauseMs;
  };
}

/** By then there is a leader, and all processes can be voters. */
const START_MS = 60_000;
/** Longer than the longest interruption. */
const SPAN_MS = 130_000;
/** The shortest pause that can be measured. */
const PROBE_MS = 100;
const OPEN_CALLS_MAX = 4;
