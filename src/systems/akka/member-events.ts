import type { MemberView, Peer, Status } from '../../core/index.ts';
import { unreachableIn } from './cluster-state.ts';
import type { AkkaEvent, AkkaMember, ClusterState } from './messages.ts';

export function viewOf(
  { peer, name, start, status }: AkkaMember,
  isUnreachable: boolean,
): MemberView {
  let shown: Status = isUnreachable ? 'suspect' : 'alive';
  if (status === 'down') shown = 'dead';
  if (status === 'exiting') shown = 'left';
  return { name, peer, start, counter: 0, status: shown };
}

/** Lists the differences between two versions, except for the node itself. */
export function memberEvents(before: ClusterState, next: ClusterState, self: Peer): AkkaEvent[] {
  const events: AkkaEvent[] = [];
  const [was, is] = [unreachableIn(before), unreachableIn(next)];
  for (const member of next.members.values()) {
    if (member.peer === self) continue;
    const known = before.members.get(member.peer);
    const view = viewOf(member, is.has(member.peer));
    const type = eventFor(known && viewOf(known, was.has(member.peer)).status, view.status);
    if (type !== undefined) events.push({ type, member: view, own: false });
  }
  for (const member of before.members.values()) {
    const isReported = member.status === 'down' || member.status === 'exiting';
    if (isReported || member.peer === self || next.members.has(member.peer)) continue;
    events.push({ type: 'member-left', member: { ...viewOf(member, false), status: 'left' } });
  }
  return events;
}

function eventFor(
  before: Status | undefined,
  after: Status,
): Exclude<AkkaEvent['type'], 'departed'> | undefined {
  if (before === after) return undefined;
  if (after === 'dead') return 'member-failed';
  if (after === 'left') return 'member-left';
  if (after === 'suspect') return 'member-suspected';
  return before === undefined ? 'member-joined' : 'member-refuted';
}
