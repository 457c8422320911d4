/** Measures scenarios on several cores. */
import { setImmediate } from 'node:timers/promises';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { measureScenario, type MeasuredRun } from '../scenario/measure-scenario.ts';
import { IS_COMPILED, openPool } from './open-pool.ts';
import { runMs } from './run-cost.ts';
import type { ScenarioDesigns } from '../../sim/scenario/scenario-design.ts';
import { SCENARIO_DESIGNS } from '../scenario/scenario-designs.ts';

export interface PoolOptions {
  readonly workers: number;
  /** Workers know only those of the lab, so any other runs in this thread. */
  readonly designs?: ScenarioDesigns;
  /** Receives the predicted time until the end, in milliseconds, if workers start. */
  readonly onEstimate?: (ms: number, workers: number) => void;
  /** Ends the runs early. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Yields the results in the order of the scenarios, so they do not depend on `workers`.
 *
 * The first short runs show how fast this machine is. Workers start if that saves time.
 */
export async function* measureAll(
  scenarios: readonly Scenario[],
  { workers, onEstimate, signal, designs }: PoolOptions,
): AsyncGenerator<MeasuredRun> {
  const paces: number[] = [];
  const startMs = performance.now();
  for (const scenario of scenarios) {
    if (runMs(scenario) > SHORT_MS || performance.now() - startMs > SAMPLES_MS) break;
    const begunMs = performance.now();
    const result = measureScenario(scenario, designs);
    paces.push((performance.now() - begunMs) / runMs(scenario));
    yield result;
    await setImmediate(); // For signals.
  }
  const pace = paces.length === 0 ? 1 : Math.min(...paces, PACE_MAX);
  const left = scenarios.slice(paces.length);
  const leftMs = left.reduce((sum, scenario) => sum + runMs(scenario) * pace, 0);
  const threads = Math.min(workers, left.filter(isPooled).length);
  if (leftMs >= WORTH_WORKERS_MS && IS_COMPILED && threads > 0) {
    onEstimate?.(leftMs / threads, threads);
    return yield* measureInPool(left, threads, signal, designs);
  }
  for (const scenario of left) {
    yield measureScenario(scenario, designs);
    await setImmediate();
  }
}

async function* measureInPool(
  scenarios: readonly Scenario[],
  workers: number,
  signal: AbortSignal | undefined,
  designs: ScenarioDesigns | undefined,
): AsyncGenerator<MeasuredRun> {
  const aborted = new Promise<undefined>((resolve) => {
    signal?.addEventListener('abort', () => resolve(undefined));
  });
  const pool = openPool('scenario/measure-scenario.js', measureScenario.name, workers);
  try {
    const started: Promise<MeasuredRun>[] = [];
    for (let next = 0; next < scenarios.length || started.length > 0;) {
      while (next < scenarios.length && started.length < AHEAD * workers) {
        const scenario = scenarios[next++]!;
        const run = isPooled(scenario)
          ? (pool.run(scenario) as Promise<MeasuredRun>)
          : setImmediate().then(() => measureScenario(scenario, designs));
        run.catch(() => {}); // Reported when it is its turn.
        started.push(run);
      }
      const result = await Promise.race([started.shift()!, aborted]);
      if (result === undefined) return;
      yield result;
    }
  } finally {
    await pool.destroy();
  }
}

function isPooled({ design }: Scenario): boolean {
  return design in SCENARIO_DESIGNS;
}

/** The first runs are slow, because Node.js compiles the code. */
const SAMPLES_MS = 1000;
/** A slower sample ran code that Node.js had not compiled yet. */
const PACE_MAX = 1.5;
/** Longer runs start on all cores at once. */
const SHORT_MS = 1000;
/** Each worker needs up to a second to load and compile the code. */
const WORTH_WORKERS_MS = 2000;
/** Runs started before the results of earlier ones were taken. */
const AHEAD = 4;
