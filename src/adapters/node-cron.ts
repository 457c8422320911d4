/** Lets one process run each scheduled time of a distributed task of node-cron. */
import { setTimeout as wait } from 'node:timers/promises';
import type * as Cron from 'node-cron';
import { badArgument, checkOptionNames, checkTimeout } from '../core/arguments.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type JobOptions, sortedVoters } from '../features/run-once/api.ts';
import { HearsayError } from '../core/index.ts';
import { checkCluster } from './check-cluster.ts';
import { prepareJobs } from './prepare-jobs.ts';

/**
 * Creates a coordinator for node-cron's `setRunCoordinator`, so that at most one process runs each
 * scheduled task. **Each task needs a `name` and `distributed: true`**, or it runs in every
 * process.
 *
 * It uses `cluster.runOnce`. If the cluster cannot choose a process within `timeoutMs` (default:
 * 15,000), the task is skipped with the reason `coordinator-error`.
 *
 * @throws HearsayError BAD_OPTION, or LOCKS_UNAVAILABLE without `voters`
 */
export function createRunCoordinator(
  cluster: Cluster,
  options: Omit<JobOptions, 'due'> = {},
): Cron.RunCoordinator {
  checkCluster('createRunCoordinator', cluster);
  checkOptionNames('createRunCoordinator', options, ['voters', 'timeoutMs']);
  const voters = options.voters === undefined ? undefined : sortedVoters(options.voters);
  if (voters === undefined) prepareJobs('createRunCoordinator', cluster);
  const { timeoutMs = TIMEOUT_MS } = options;
  checkTimeout('createRunCoordinator', timeoutMs);
  warnIfUnused().catch(() => {}); // Some loaders cannot import node-cron from here.
  return {
    async shouldRun(key) {
      const due = Date.parse(SCHEDULED_TIME.exec(key)?.[0] ?? '');
      if (Number.isNaN(due))
        throw badArgument(`node-cron: key "${key}"`, 'it must end with a time');
      const result = await cluster.runOnce(key, { due, voters, timeoutMs }, () => {});
      if (result !== 'no-majority' || cluster['isLeaving']) return result === 'ran';
      if (voters === undefined) {
        const reason = cluster.lockStatus.why ?? 'it was due before the first leader was elected';
        throw skipError(`no leader chose a process to run "${key}": ${reason}`);
      }
      const text = `the voters ${voters.join(', ')} did not reach a majority for "${key}"`;
      throw skipError(`${text}: check that they are running and can reach each other`);
    },
  };
}

/** node-cron logs the error. Its stack would only make an ordinary start look like a crash. */
function skipError(text: string): HearsayError {
  const error = new HearsayError('NO_MAJORITY', text);
  error.stack = `${error.name}: ${error.message}`;
  return error;
}

/** A local task beside a distributed one is probably intended, so it gives no warning. */
async function warnIfUnused(): Promise<void> {
  // A bundler that knew the name would split its output into several files.
  const name = ['node', 'cron'].join('-');
  const { getTasks } = (await import(
    /* webpackIgnore: true */ /* @vite-ignore */ name
  )) as typeof Cron;
  await wait(SCHEDULING_MS, undefined, { ref: false });
  const tasks = [...getTasks().values()];
  if (tasks.length === 0 || !tasks.every(isLocal)) return;
  process.emitWarning(
    'no node-cron task uses the coordinator, so each runs in every process: schedule it with a ' +
      '`name` and `distributed: true`',
    'HearsayWarning',
  );
}

/** node-cron shows this only in a private field. False if a release lacks the field. */
function isLocal(task: object): boolean {
  const owner = (task as { runner?: object }).runner ?? task;
  return 'runCoordinator' in owner && owner.runCoordinator === undefined;
}

/** Time for an application to schedule its tasks. */
const SCHEDULING_MS = 3000;
/** A key of node-cron is the name of the task, a colon, and this. */
const SCHEDULED_TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z$/;
/** Outlasts the crash of the lock leader, which pauses jobs for up to 11 s with a referee. */
const TIMEOUT_MS = 15_000;
