/** The leader: which member it is, and how it changes the others. */
import type { Book, Peer } from '../../core/index.ts';
import { lowest, unreachableIn, without } from './cluster-state.ts';
import type { AkkaMember, AkkaStatus, ClusterState } from './messages.ts';

/** The reachable member with the lowest address; one that is up, if there is any. */
export function leaderOf(state: ClusterState, self: Peer, book: Book): Peer | undefined {
  const unreachable = unreachableIn(state);
  const isCandidate = ({ peer, status }: AkkaMember): boolean =>
    status !== 'down' && status !== 'exiting' && (peer === self || !unreachable.has(peer));
  const candidates = [...state.members.values()].filter(isCandidate);
  const settled = candidates.filter(({ status }) => status === 'up' || status === 'leaving');
  return lowest(settled.length > 0 ? settled : candidates, book)?.peer;
}

/** The reachable members with the lowest addresses, which lead when this node has left. */
export function nextLeaders(state: ClusterState, self: Peer, book: Book): readonly Peer[] {
  const unreachable = unreachableIn(state);
  return [...state.members.values()]
    .filter(({ peer, status }) => status === 'up' && peer !== self && !unreachable.has(peer))
    .toSorted((a, b) => (book.addressOf(a.peer) < book.addressOf(b.peer) ? -1 : 1))
    .slice(0, 2)
    .map(({ peer }) => peer);
}

/**
 * Applies the actions of the leader. Returns the same state if there are none.
 *
 * @param isAgreed all members have seen this state, and none is unreachable
 * @param isLate there was no agreement for some time
 * @param exited members that have stopped after leaving
 */
export function leaderActions(
  state: ClusterState,
  isAgreed: boolean,
  isLate: boolean,
  exited: ReadonlySet<Peer>,
): ClusterState {
  const unreachable = unreachableIn(state);
  const hasEnded = ({ peer, status }: AkkaMember): boolean =>
    status === 'down' || (status === 'exiting' && (exited.has(peer) || unreachable.has(peer)));
  const members = new Map<Peer, AkkaMember>();
  const ended = new Set<Peer>();
  for (const member of state.members.values()) {
    const status = nextStatus(member.status, isAgreed, isLate);
    if (isAgreed && hasEnded(member)) ended.add(member.peer);
    else if (status !== member.status) members.set(member.peer, { ...member, status });
  }
  if (members.size + ended.size === 0) return state;
  const next = { ...state, members: new Map([...state.members, ...members]) };
  return without(next, (peer) => ended.has(peer));
}

function nextStatus(status: AkkaStatus, isAgreed: boolean, isLate: boolean): AkkaStatus {
  if (isAgreed && (status === 'joining' || status === 'weakly-up')) return 'up';
  if (isAgreed && status === 'leaving') return 'exiting';
  return isLate && status === 'joining' ? 'weakly-up' : status;
}
