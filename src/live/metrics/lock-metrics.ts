import type { LockStatus } from '../../features/locks/api/lock-node.ts';
import type { CallCounts } from '../../membership/api/diagnostics.ts';
import { metrics, samplesOf } from './metric.ts';

const STATES: readonly LockStatus['state'][] = ['unavailable', 'idle', 'blocked', 'ready'];
/** Limits the series, because a list of processes can be long. */
const BLOCKERS_MAX = 16;

export const LOCK_METRICS = metrics<LockStatus>({
  hearsay_locks_state: {
    help: '1 for the state of locks at this node: unavailable, idle (not used), blocked or ready.',
    labels: ['state'],
    read: (status) => STATES.map((state) => [state === status.state ? 1 : 0, state]),
  },
  hearsay_locks_blocker: {
    help: `Always 1, for at most ${BLOCKERS_MAX} addresses that block all locks. Absent otherwise.`,
    labels: ['address'],
    read: ({ blockers }) =>
      [...new Set(blockers.map(({ address }) => address))]
        .slice(0, BLOCKERS_MAX)
        .map((address) => [1, address]),
  },
  hearsay_locks_held: { help: 'Locks that this node holds.', read: ({ held }) => held },
  hearsay_locks_waiting: {
    help: 'Calls at this node that wait for a lock.',
    read: ({ waiting }) => waiting,
  },
});

export const CALL_METRICS = metrics<CallCounts>({
  hearsay_lock_calls_total: {
    help: 'Calls of lock by result: granted, busy (with ifAvailable) or timeout.',
    labels: ['result'],
    read: ({ locks }) => samplesOf(locks),
  },
  hearsay_lock_wait_seconds: {
    help: 'Time from a call of lock until it was granted.',
    durations: ({ lockWaits }) => lockWaits,
  },
  hearsay_lock_losses_total: {
    help: 'Leases that could not be renewed, so that their functions were told to stop.',
    read: ({ leases }) => leases.lost,
  },
  hearsay_lock_overruns_total: {
    help: 'Functions that ran past the end of their lease.',
    read: ({ leases }) => leases.overrun,
  },
  hearsay_locks_overdue: {
    help: 'Locks of this node that have long kept other calls out, and have no holdMsMax.',
    read: ({ leases }) => leases.overdue,
  },
  hearsay_singletons_running: {
    help: 'Singletons that run on this node.',
    read: ({ singletons }) => singletons.running,
  },
  hearsay_singleton_failures_total: {
    help: 'Runs of singletons that ended with an error.',
    read: ({ singletons }) => singletons.failed,
  },
  hearsay_jobs_total: {
    help: 'Calls of runOnce by result: ran, failed (it threw), elsewhere or skipped (no decision).',
    labels: ['result'],
    read: ({ jobs }) => samplesOf(jobs),
  },
  hearsay_jobs_running: {
    help: 'Jobs that run on this node.',
    read: ({ runningJobs }) => runningJobs,
  },
});
