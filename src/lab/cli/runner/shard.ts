import { InvalidArgumentError } from 'commander';

/** A part of a plan: every `count`-th run, beginning with `index`. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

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
  const why = number === 'auto' ? ' No job array index was found.' : '';
  throw new InvalidArgumentError(`Expected a shard such as 3/8.${why}`);
}

/** Refuses a Slurm array that repeats some parts, because its variables describe only these. */
function shardOfJob(total: number | undefined, env: NodeJS.ProcessEnv): Shard {
  const completion = env['JOB_COMPLETION_INDEX'];
  if (completion !== undefined) return { index: Number(completion), count: total ?? 0 };
  const slurm = (name: string, otherwise = NaN): number =>
    Number(env[`SLURM_ARRAY_TASK_${name}`] ?? otherwise);
  const [first, tasks] = [slurm('MIN', 0), slurm('COUNT', total)];
  const hasGaps = slurm('MAX', first + tasks - 1) >= first + tasks;
  const isClear = total === undefined ? first <= 1 && !hasGaps : first === 0 || tasks === total;
  if (isClear) return { index: slurm('ID') - first, count: total ?? tasks };
  const advice = 'Pass the shard as "$SLURM_ARRAY_TASK_ID/8", counting from 1';
  throw new InvalidArgumentError(`This job array has only some of the shards. ${advice}.`);
}
