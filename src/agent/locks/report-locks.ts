/** Lists the locks of a cluster without using them, because a first use starts an election. */
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError, withoutStream } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import { LOCK_STATE_QUERY, liveClusterOf, REFEREE_BLOCK_QUERY } from '../../live/live-cluster.ts';
import type { LockReport } from '../client/messages.ts';
import { withGrantTimes } from './grant-times.ts';

export async function reportLocks(cluster: Cluster): Promise<LockReport> {
  const locks = (await mayHaveLeader(cluster))
    ? await cluster.locks().catch(nullWithoutLeader)
    : null;
  const [why, timed] = await Promise.all([
    refereeBlock(cluster).catch(noneIfNotPermitted),
    withGrantTimes(cluster, locks ?? []).catch(noneIfNotPermitted),
  ]);
  return {
    ...cluster.lockStatus,
    ...(why !== undefined && { state: 'blocked', why, blockers: [] }),
    locks: locks && (timed ?? locks),
  };
}

/** A node without the referee of the application cannot see its failure, so it asks the others. */
async function refereeBlock(cluster: Cluster): Promise<string | undefined> {
  const { voters } = cluster.lockStatus;
  if (liveClusterOf('locks', cluster).options.referee !== undefined) return undefined;
  if (voters.length > 0 || cluster.phase !== 'running') return undefined;
  const names = [...cluster.members].slice(0, MEMBERS_MAX).map(({ name }) => name);
  const answers = cluster.query(REFEREE_BLOCK_QUERY, undefined, { names, timeoutMs: TIMEOUT_MS });
  for await (const { from, value } of answers) {
    if (typeof value === 'string') return printable(`${from} reports: ${value}`);
  }
  return undefined;
}

async function mayHaveLeader(cluster: Cluster): Promise<boolean> {
  const { blockers, state } = cluster.lockStatus;
  if (state === 'idle') return isUsedElsewhere(cluster);
  // Without blockers, a node is about to find or elect a leader.
  return state !== 'unavailable' && blockers.length === 0;
}

/** Asks some listed members whether they have a leader or look for one. */
async function isUsedElsewhere(cluster: Cluster): Promise<boolean> {
  const { processes } = liveClusterOf('locks', cluster);
  const listed = new Set(processes && 'addresses' in processes ? processes.addresses() : []);
  const names = [...cluster.members]
    .filter(({ address }) => listed.size === 0 || listed.has(withoutStream(address)))
    .slice(0, MEMBERS_MAX)
    .map(({ name }) => name);
  if (names.length === 0) return false;
  const answers = cluster.query(LOCK_STATE_QUERY, undefined, { names, timeoutMs: TIMEOUT_MS });
  for await (const answer of answers) {
    if ('value' in answer && (answer.value === 'ready' || answer.value === 'blocked')) return true;
  }
  return false;
}

/** The status then says what blocks an election. */
function nullWithoutLeader(error: unknown): null {
  if (error instanceof HearsayError && error.code === 'LOCK_TIMEOUT') return null;
  throw error;
}

function noneIfNotPermitted(error: unknown): undefined {
  if (error instanceof HearsayError && error.code === 'NOT_PERMITTED') return undefined;
  throw error;
}

/** Twice the number of voters, because some may be new. */
const MEMBERS_MAX = 10;
const TIMEOUT_MS = 1000;
