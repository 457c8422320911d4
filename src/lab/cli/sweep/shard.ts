import { InvalidArgumentError } from 'commander';

/** A part of a sweep: every `count`-th run, beginning with `index`. */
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
  const first = Number(env['SLURM_ARRAY_TASK_MIN'] ?? 0);
  const task = env['JOB_COMPLETION_INDEX'] ?? env['SLURM_ARRAY_TASK_ID'];
  const index = number === 'auto' ? Number(task) - first : Number(number) - 1;
  const count = Number(total ?? (number === 'auto' ? env['SLURM_ARRAY_TASK_COUNT'] : undefined));
  if (Number.isInteger(index) && index >= 0 && index < count) return { index, count };
  const why = number === 'auto' ? ' No job array gives the number.' : '';
  throw new InvalidArgumentError(`Give a part such as 3/8.${why}`);
}
