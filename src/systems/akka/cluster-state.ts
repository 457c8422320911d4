/** Rules of the shared state: unreachable members, the leader, and how two versions are merged. */
import type { Book, Peer } from '../../core/index.ts';
import { MEMBER_STATUSES } from './messages.ts';
import type { AkkaMember, AkkaStatus, ClusterState, Observation } from './messages.ts';
import { mergeClocks } from '../vector-clock.ts';

export const EMPTY_STATE: ClusterState = {
  members: new Map(),
  seen: new Set(),
  clock: new Map(),
  observations: new Map(),
};

/** Makes a new version, which only its author has seen. */
export function changed(
  state: ClusterState,
  author: Peer,
  changes: Partial<Pick<ClusterState, 'members' | 'observations'>>,
): ClusterState {
  const clock = new Map(state.clock).set(author, (state.clock.get(author) ?? 0) + 1);
  return { ...state, ...changes, clock, seen: new Set([author]) };
}

export function seenBy(state: ClusterState, peer: Peer): ClusterState {
  return state.seen.has(peer) ? state : { ...state, seen: new Set(state.seen).add(peer) };
}

/** Members that any other one cannot reach. A member that is down has no say. */
export function unreachableIn({ members, observations }: ClusterState): Set<Peer> {
  const unreachable = new Set<Peer>();
  for (const [observer, row] of observations) {
    if (members.get(observer)?.status === 'down') continue;
    for (const peer of row.unreachable) if (members.has(peer)) unreachable.add(peer);
  }
  return unreachable;
}

/** True if all have seen this version, and only members that end anyway are unreachable. */
export function hasConverged(state: ClusterState): boolean {
  const ends = (peer: Peer): boolean =>
    ['down', 'exiting'].includes(state.members.get(peer)?.status ?? 'down');
  for (const peer of unreachableIn(state)) if (!ends(peer)) return false;
  for (const { peer, status } of state.members.values())
    if ((status === 'up' || status === 'leaving') && !state.seen.has(peer)) return false;
  return true;
}

export function lowest(members: readonly AkkaMember[], book: Book): AkkaMember | undefined {
  let first: AkkaMember | undefined;
  for (const member of members)
    if (first === undefined || book.addressOf(member.peer) < book.addressOf(first.peer))
      first = member;
  return first;
}

/** Removes members with all that is known of them. */
export function without(state: ClusterState, isRemoved: (peer: Peer) => boolean): ClusterState {
  const isLeft = ([peer]: readonly [Peer, unknown]): boolean => !isRemoved(peer);
  return {
    members: new Map([...state.members].filter(isLeft)),
    seen: new Set([...state.seen].filter((peer) => !isRemoved(peer))),
    clock: new Map([...state.clock].filter(isLeft)),
    observations: new Map(
      [...state.observations].filter(isLeft).map(([observer, { version, unreachable }]) => {
        const left = new Set([...unreachable].filter((peer) => !isRemoved(peer)));
        return [observer, { version, unreachable: left }];
      }),
    ),
  };
}

/**
 * Merges two versions that changed side by side. A member that is down or exiting in one,
 * and missing in the other, was removed there.
 *
 * @param isRemoved true for members that this node has seen removed
 */
export function merge(
  a: ClusterState,
  b: ClusterState,
  isRemoved: (peer: Peer) => boolean,
): ClusterState {
  const gone = new Set<Peer>();
  for (const [one, other] of [[a, b] as const, [b, a] as const]) {
    for (const { peer, status } of one.members.values()) {
      const isOver = status === 'down' || status === 'exiting';
      if (isOver && !other.members.has(peer)) gone.add(peer);
    }
  }
  const members = new Map(a.members);
  for (const [peer, member] of b.members) {
    const known = members.get(peer);
    if (known === undefined || rank(member.status) > rank(known.status)) members.set(peer, member);
  }
  const observations = new Map<Peer, Observation>(a.observations);
  for (const [observer, row] of b.observations)
    if (row.version > (observations.get(observer)?.version ?? -1)) observations.set(observer, row);
  const clock = mergeClocks(a.clock, b.clock);
  const merged = { members, seen: new Set<Peer>(), clock, observations };
  return without(merged, (peer) => gone.has(peer) || isRemoved(peer));
}

function rank(status: AkkaStatus): number {
  return MEMBER_STATUSES.indexOf(status);
}
