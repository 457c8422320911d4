import type { LockStatus } from '../../features/locks/api/lock-node.ts';
import type { CallCounts } from '../../membership/api/diagnostics.ts';
import { metrics, samplesOf } from './metric.ts';

const STATES: readonly LockStatus['state'][] = ['unavailable', 'idle', 'blocked', 'ready'];
/** Limits the series, because a list of processes can be long. */
const BLOCKERS_MAX = 16;

export const LOCK_METRICS = metrics<LockStatus>({
  hearsay_locks_state: {
    help: '1 for the current lock state: unavailable, idle (not used), blocked or ready.',
    labels: ['state'],
    read: (status) => STATES.map((state) => [state === status.state ? 1 : 0, state]),
  },
  hearsay_locks_blocker: {
    help: `1 for each address that is blocking all locks, up to ${BLOCKERS_MAX}. Otherwise absent.`,
    labels: ['address'],
    read: ({ blockers }) =>
      [...new Set(blockers.map(({ address }) => address))]
        .slice(0, BLOCKERS_MAX)
        .map((address) => [1, address]),
  },
  hearsay_locks_held: { help: 'Locks that this node holds.', read: ({ held }) => held },
  hearsay_locks_waiting: {
    help: 'Calls waiting for a lock on this node.',
    read: ({ waiting }) => waiting,
  },
});

export const CALL_METRICS = metrics<CallCounts>({
  hearsay_lock_calls_total: {
    help: 'Calls to lock by result: granted, busy (with ifAvailable) or timeout.',
    labels: ['result'],
    read: ({ locks }) => samplesOf(locks),
  },
  hearsay_lock_wait_seconds: {
    help: 'Time taken to acquire a lock.',
    durations: ({ lockWaits }) => lockWaits,
  },
  hearsay_lock_losses_total: {
    help: 'Leases that could not be renewed, so their functions were told to stop.',
    read: ({ leases }) => leases.lost,
  },
  hearsay_lock_overruns_total: {
    help: 'Functions that ran past the end of their lease.',
    read: ({ leases }) => leases.overrun,
  },
  hearsay_locks_overdue: {
    help: 'Locks held by this node with no holdMsMax that have kept others waiting a long time.',
    read: ({ leases }) => leases.overdue,
  },
  hearsay_singletons_running: {
    help: 'Singletons running on this node.',
    read: ({ singletons }) => singletons.running,
  },
  hearsay_singleton_failures_total: {
    help: 'Singleton runs that ended with an error.',
    read: ({ singletons }) => singletons.failed,
  },
  hearsay_jobs_total: {
    help: 'Calls to runOnce by result: ran, failed (it threw), elsewhere or skipped (no decision).',
    labels: ['result'],
    read: ({ jobs }) => samplesOf(jobs),
  },
  hearsay_jobs_running: {
    help: 'Jobs running on this node.',
    read: ({ runningJobs }) => runningJobs,
  },
});
