import { InvalidArgumentError } from 'commander';

/** One of `count` parts of a plan. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** How a plan is split. */
export interface Shards {
  readonly count: number;
  /** The index of each run's shard. */
  readonly ofRuns: readonly number[];
}

/**
 * Gives each run to the shard with the least work so far. It goes through the seeds in order, so
 * that adding seeds moves no run, and through the runs of a seed from the longest down.
 */
export function splitByCost(
  runs: readonly { readonly seed: number; readonly ms: number }[],
  count: number,
): Shards {
  const loads = Array.from({ length: Math.min(count, runs.length) }, () => 0);
  const ofRuns = runs.map(() => 0);
  const order = [...runs.entries()].toSorted(([, a], [, b]) => a.seed - b.seed || b.ms - a.ms);
  for (const [run, { ms }] of order) {
    const least = loads.reduce((best, load, i) => (load < loads[best]! ? i : best), 0);
    ofRuns[run] = least;
    loads[least]! += ms + RUN_MS_MIN;
  }
  return { count, ofRuns };
}

/** Spreads runs that are predicted to take no time. */
const RUN_MS_MIN = 0.01;

/**
 * Parses `3/8`, the third of eight parts. `auto/8` takes the number from a Kubernetes indexed job,
 * `auto` takes both from a Slurm job array.
 */
export function parseShard(text: string, env: NodeJS.ProcessEnv = process.env): Shard {
  const [, number, total] = /^(\d+|auto)(?:\/(\d+))?$/.exec(text) ?? [];
  const given = total === undefined ? undefined : Number(total);
  const { index, count } =
    number === 'auto' ? shardOfJob(given, env) : { index: Number(number) - 1, count: given ?? 0 };
  if (Number.isInteger(index) && index >= 0 && index < count) return { index, count };
  throw new InvalidArgumentError(
    number === 'auto' ? jobProblem(index, count) : 'Expected a shard such as 3/8.',
  );
}

function jobProblem(index: number, count: number): string {
  if (!(index >= 0)) return 'Expected a shard such as 3/8. No job array index was found.';
  return count > 0
    ? `This job is number ${index + 1}, but there are only ${count} shards.`
    : 'This job has an index, but no number of shards. Add it, as in auto/8.';
}

/** Refuses a Slurm array that repeats some parts, because its variables describe only these. */
function shardOfJob(total: number | undefined, env: NodeJS.ProcessEnv): Shard {
  const completion = env['JOB_COMPLETION_INDEX'];
  if (completion !== undefined) return { index: Number(completion), count: total ?? 0 };
  const slurm = (name: string, otherwise = NaN): number =>
    Number(env[`SLURM_ARRAY_TASK_${name}`] ?? otherwise);
  const [first, tasks] = [slurm('MIN', 0), slurm('COUNT', total)];
  if (Number.isNaN(tasks)) return { index: slurm('ID') - first, count: 0 };
  const hasGaps = slurm('MAX', first + tasks - 1) >= first + tasks;
  const isClear = total === undefined ? first <= 1 && !hasGaps : first === 0 || tasks === total;
  if (isClear) return { index: slurm('ID') - first, count: total ?? tasks };
  const advice = 'Pass the shard as "$SLURM_ARRAY_TASK_ID/8", counting from 1';
  throw new InvalidArgumentError(`This job array has only some of the shards. ${advice}.`);
}
