/** Chooses the voters. Safety needs only that a write changes at most one; the rest is policy. */
import type { Sync } from '../messages.ts';
import { SILENCE_MS, VOTERS_MAX, type Route, type Voter } from '../record.ts';

/** A node that syncs with the leader. */
export interface Follower {
  readonly route: Route;
  readonly sync: Sync;
  readonly heardMs: number;
}

/**
 * Returns `voters` itself, or a copy with one voter more or less.
 *
 * @param leader its seat, and the time since which voters could sync with it
 */
export function nextVoters(
  voters: readonly Voter[],
  followers: ReadonlyMap<string, Follower>,
  leader: { readonly seat: string; readonly sinceMs: number },
  now: number,
): readonly Voter[] {
  const stateOf = ({ nodeId, seat }: Voter): 'sound' | 'leaving' | 'silent' => {
    const follower = followers.get(nodeId);
    if (follower !== undefined && follower.sync.seat !== seat) return 'silent';
    if (follower?.sync.isLeaving === true) return 'leaving';
    return now - (follower?.heardMs ?? leader.sinceMs) < SILENCE_MS ? 'sound' : 'silent';
  };
  const without = (gone: Voter): Voter[] => voters.filter((voter) => voter !== gone);
  const leaving = voters.filter((voter) => stateOf(voter) === 'leaving');
  const silent = voters.filter((voter) => stateOf(voter) === 'silent');
  // Three voters keep a silent one, which may return. Two would survive no failure either.
  if (silent.length > 0 && voters.length > 1 && (voters.length > 3 || leaving.length > 0)) {
    return without(silent[0]!);
  }
  const sound = voters.length - leaving.length - silent.length;
  const spare = sound < VOTERS_MAX ? oldestSpare(voters, followers, now) : undefined;
  const isNeeded = sound < voters.length || voters.length === 2;
  if (spare !== undefined && (isNeeded || spare.sync.uptimeMs >= RIPE_MS)) {
    return [...voters, { ...spare.route, seat: spare.sync.seat }];
  }
  if (leaving.length === 0 || voters.length === 1) return voters;
  return without(leaving.find(({ seat }) => seat !== leader.seat) ?? leaving[0]!);
}

function oldestSpare(
  voters: readonly Voter[],
  followers: ReadonlyMap<string, Follower>,
  now: number,
): Follower | undefined {
  let oldest: Follower | undefined;
  for (const follower of followers.values()) {
    const { sync, heardMs } = follower;
    if (!sync.mayVote || sync.isLeaving || now - heardMs >= SILENCE_MS) continue;
    if (voters.some(({ seat }) => seat === sync.seat)) continue;
    if (oldest === undefined || sync.uptimeMs > oldest.sync.uptimeMs) oldest = follower;
  }
  return oldest;
}

/** Uptime that a further voter needs. Otherwise processes in a crash loop take the majority. */
const RIPE_MS = 10_000;
