import { expect, test } from 'vitest';
import { parseShard, splitByCost } from './shard.ts';

test('the part comes from the option or from a job array', () => {
  expect(parseShard('3/8')).toEqual({ index: 2, count: 8 });
  expect(parseShard('auto/8', { JOB_COMPLETION_INDEX: '0' })).toEqual({ index: 0, count: 8 });
  const slurm = {
    SLURM_ARRAY_TASK_ID: '4',
    SLURM_ARRAY_TASK_MIN: '1',
    SLURM_ARRAY_TASK_COUNT: '4',
  };
  expect(parseShard('auto', slurm)).toEqual({ index: 3, count: 4 });
  for (const wrong of ['0/8', '9/8', '3', 'auto', 'x/2']) {
    expect(() => parseShard(wrong, {})).toThrow('3/8');
  }
});

test.each([
  ['auto', [3, 7]],
  ['auto', [3]],
  ['auto', [1, 5]],
  ['auto/8', [3, 7]],
  ['auto/8', [1, 2]],
])('--shard %s refuses a job array of the tasks %j', (text, tasks) => {
  const env = {
    SLURM_ARRAY_TASK_ID: `${tasks[0]}`,
    SLURM_ARRAY_TASK_MIN: `${tasks[0]}`,
    SLURM_ARRAY_TASK_MAX: `${tasks.at(-1)}`,
    SLURM_ARRAY_TASK_COUNT: `${tasks.length}`,
  };
  expect(() => parseShard(text, env)).toThrow('$SLURM_ARRAY_TASK_ID');
});

test.each([
  ['auto', { JOB_COMPLETION_INDEX: '1' }, 'auto/8'],
  ['auto', { SLURM_ARRAY_TASK_ID: '1' }, 'auto/8'],
  ['auto/2', { JOB_COMPLETION_INDEX: '2' }, 'only 2 shards'],
  ['auto/2', {}, 'No job array index'],
])('--shard %s with %j names what is wrong', (text, env, cause) => {
  expect(() => parseShard(text, env)).toThrow(cause);
});

const runsOf = (costs: readonly number[], seeds: number) =>
  costs.flatMap((ms) => Array.from({ length: seeds }, (_, seed) => ({ seed, ms })));

test('shards get equal work, even if every other run is long', () => {
  const runs = runsOf([90, 1, 60, 1, 30, 2], 1);
  const { ofRuns } = splitByCost(runs, 2);
  const loads = [0, 1].map((shard) =>
    runs.reduce((sum, { ms }, run) => sum + (ofRuns[run] === shard ? ms : 0), 0),
  );
  expect(loads).toEqual([92, 92]);
});

test('runs without a cost are spread too', () => {
  expect(splitByCost(runsOf([0], 4), 2).ofRuns).toEqual([0, 1, 0, 1]);
});

test('more seeds move no run to another shard', () => {
  const split = (seeds: number): number[] => {
    const runs = runsOf([5, 100, 30], seeds);
    return splitByCost(runs, 4).ofRuns.filter((_, run) => runs[run]!.seed < 3);
  };
  expect(split(7)).toEqual(split(3));
});
