/**
 * All machines restart at almost the same time, with empty disks and clocks that are some seconds
 * wrong. So some new instances have an older generation than the one before.
 */
import { Xoshiro128 } from '../../src/core/index.ts';
import { NoResurrection } from '../../src/sim/checkers/no-resurrection.ts';
import { allAlive, openTrial, type DesignName } from '../../src/lab/designs/trial.ts';
import type { Tuning } from '../../src/lab/designs/adapter.ts';
import { milliseconds } from '../../src/lab/basics/statistics.ts';

export interface MassRestartOptions {
  readonly design: DesignName;
  readonly nodes: number;
  readonly seed: number;
  /** Number of seed nodes; default 3. */
  readonly seedNodes?: number;
  /** All machines restart within this time; default 1,000. */
  readonly withinMs?: number;
  /** Maximum clock skew in either direction; default 10,000. */
  readonly clockMs?: number;
  readonly tuning?: Tuning;
}

export interface MassRestartResult {
  readonly design: DesignName;
  readonly nodes: number;
  readonly seed: number;
  /** Time from the first restart until every node lists all new instances; null if over 10 min. */
  readonly agreedMs: number | null;
  /** Number of members that returned without a newer generation or incarnation. */
  readonly resurrections: number;
  readonly events: number;
  readonly traceHash: string;
}

/** Gives the cluster time to settle. */
const WARM_UP_MS = 60_000;
const WAIT_MS_MAX = 600_000;

export function massRestart(options: MassRestartOptions): MassRestartResult {
  const { design, nodes, seed, tuning = {} } = options;
  const { seedNodes = 3, withinMs = 1000, clockMs = 10_000 } = options;
  const trial = openTrial({ design, nodes, seed, start: 'seeded', seedNodes, tuning });
  trial.check(new NoResurrection());
  const random = new Xoshiro128(seed, 'restarts');
  for (let i = 0; i < nodes; i++) {
    const node = trial.nameOf(i);
    const byMs = (2 * random.float() - 1) * clockMs;
    trial.at(WARM_UP_MS + random.float() * withinMs, () => {
      trial.apply({ type: 'wall-jump', node, byMs });
      trial.apply({ type: 'restart', node, saved: 'wiped' });
    });
  }
  trial.runUntil(WARM_UP_MS + withinMs);
  const agreed = trial.runUntil(() => allAlive(trial), WAIT_MS_MAX);
  return {
    design,
    nodes,
    seed,
    agreedMs: agreed ? milliseconds(trial.elapsedMs - WARM_UP_MS) : null,
    resurrections: trial.violations.length,
    events: trial.counters.events,
    traceHash: trial.traceHash,
  };
}
