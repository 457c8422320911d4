/** Spreads independent runs over all cores. */
import { setImmediate } from 'node:timers/promises';
import type { Tinypool } from 'tinypool';
import type { RunCost } from '../runner/run-cost.ts';
import type { Work } from '../runner/work.ts';
import { usableCores } from './cgroup.ts';
import { fittingRuns, limitGarbage } from './memory.ts';
import { IS_COMPILED, openPool } from './open-pool.ts';

/** The inputs from `start` to before `end`, and their predicted time. */
export type Batch = Record<'start' | 'end' | 'ms', number>;

export interface PoolWork<I, R> extends Work<I, R> {
  /** Wraps each run in this thread. */
  readonly isolate?: (run: () => R) => Promise<R>;
}

export interface PoolOptions<R> {
  readonly workers?: number | undefined;
  /** Stops the work, and abandons the runs in progress. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a batch of runs starts. The returned function is called with its results. */
  readonly onStart?: (batch: Batch) => (results: readonly R[]) => void;
}

/** @throws UsageError if a run does not fit into memory */
export function usableWorkers<I, R>(work: Work<I, R>, wanted = usableCores()): number {
  const pooled = work.inputs.filter((input) => isPooled(work, input));
  const fitting = fittingRuns(largestOf(work), pooled.length < work.inputs.length);
  return Math.min(wanted, work.workersMax ?? wanted, fitting, pooled.length || 1);
}

/** Returns the results in the order of the inputs, however many workers there are. */
export async function runAll<I, R>(
  work: PoolWork<I, R>,
  options: PoolOptions<R> = {},
): Promise<R[]> {
  const { onStart, signal } = options;
  const workers = usableWorkers(work, options.workers);
  limitGarbage(largestOf(work));
  const batches = batchesOf(work);
  const isLong = batches.reduce((sum, { ms }) => sum + ms, 0) > LOCAL_MS;
  const startMs = performance.now();
  const results: R[][] = [];
  const queue = batches.entries();
  let pool: Tinypool | undefined;
  let isOver = false;
  const takeRuns = async (): Promise<void> => {
    for (const [index, batch] of queue) {
      await setImmediate(); // Lets signal handlers run.
      if (isOver) return;
      const onEnd = onStart?.(batch);
      const inputs = work.inputs.slice(batch.start, batch.end);
      const isWorthIt = isLong || performance.now() - startMs > LOCAL_MS;
      results[index] =
        isWorthIt && inputs.every((input) => isPooled(work, input))
          ? ((await (pool ??= openPool('pool/worker.js', work.worker, workers)).run(inputs)) as R[])
          : await runHere(work, inputs);
      if (isOver) return;
      onEnd?.(results[index]);
    }
  };
  const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
  try {
    await Promise.race([Promise.all(Array.from({ length: workers }, takeRuns)), aborted]);
  } finally {
    isOver = true;
    await pool?.destroy();
  }
  return results.flat();
}

async function runHere<I, R>({ isolate, run }: PoolWork<I, R>, inputs: readonly I[]): Promise<R[]> {
  return isolate ? Promise.all(inputs.map((input) => isolate(() => run(input)))) : inputs.map(run);
}

/** The run that needs the most memory, with the largest heap of any run. */
function largestOf<I, R>(work: Work<I, R>): RunCost {
  let largest: RunCost = { ms: 0, bytes: 0 };
  let heapBytes = 0;
  for (const input of work.inputs) {
    const cost = work.cost(input);
    if (cost.bytes > largest.bytes) largest = cost;
    heapBytes = Math.max(heapBytes, cost.heapBytes ?? cost.bytes);
  }
  return { ...largest, heapBytes };
}

function batchesOf<I, R>(work: Work<I, R>): Batch[] {
  const batches: Batch[] = [];
  for (const [start, { ms }] of work.inputs.map(work.cost).entries()) {
    const last = batches.at(-1);
    const fits = last && last.ms + ms < BATCH_MS && start - last.start < BATCH_RUNS_MAX;
    if (fits) Object.assign(last, { end: start + 1, ms: last.ms + ms });
    else batches.push({ start, end: start + 1, ms });
  }
  return batches;
}

function isPooled<I, R>(work: Work<I, R>, input: I): boolean {
  return IS_COMPILED && !work.isLocal(input);
}

/** Shorter work is done before workers have loaded and compiled the code. */
const LOCAL_MS = 1000;
/** Short runs share a message to their worker, which would otherwise cost more than they do. */
const BATCH_MS = 20;
/** Keeps progress and Ctrl-C responsive if runs take much longer than predicted. */
const BATCH_RUNS_MAX = 50;
