/** Chooses the voters. Safety needs only that a write changes at most one; the rest is policy. */
import { SILENCE_MS } from '../limits.ts';
import type { Route } from '../messages.ts';
import type { Sync } from './messages.ts';
import { VOTERS_MAX, type Voter } from './record.ts';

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
  const [spare, nextSpare] = sound < VOTERS_MAX ? sparesOf(voters, followers, now) : [];
  const isNeeded = sound < voters.length || voters.length === 2;
  const staysPair = voters.length === 1 && nextSpare === undefined;
  const ripeMs = staysPair ? PAIR_RIPE_MS : RIPE_MS;
  if (spare !== undefined && (isNeeded || spare.sync.uptimeMs >= ripeMs)) {
    return [...voters, { ...spare.route, seat: spare.sync.seat }];
  }
  if (voters.length === 2 && sound === 2) {
    // A deploy can leave a pair whose second voter would not have been added.
    const other = voters.find(({ seat }) => seat !== leader.seat)!;
    const follower = followers.get(other.nodeId);
    if (follower !== undefined && follower.sync.uptimeMs < PAIR_RIPE_MS) return without(other);
  }
  if (leaving.length === 0 || voters.length === 1) return voters;
  return without(leaving.find(({ seat }) => seat !== leader.seat) ?? leaving[0]!);
}

/** Returns the nodes that could become voters, oldest first. */
function sparesOf(
  voters: readonly Voter[],
  followers: ReadonlyMap<string, Follower>,
  now: number,
): Follower[] {
  return [...followers.values()]
    .filter(({ sync, heardMs }) => sync.mayVote && !sync.isLeaving && now - heardMs < SILENCE_MS)
    .filter(({ sync }) => !voters.some(({ seat }) => seat === sync.seat))
    .sort((a, b) => b.sync.uptimeMs - a.sync.uptimeMs);
}

/** Uptime that a further voter needs. Otherwise processes in a crash loop take the majority. */
const RIPE_MS = 10_000;
/**
 * Uptime that the second of only two voters needs. Two voters survive no crash, but they keep a
 * leader from going on alone if a wrong list hides it. Crash loops are shorter than this.
 */
const PAIR_RIPE_MS = 600_000;
