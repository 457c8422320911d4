/** Builds the application events for a change of one member. */
import { equalTags, type MemberInfo, type MemberUpdate } from '../members/member-info.ts';
import { troubleOf, UNSOUND_TAG, withoutQuality } from '../members/quality.ts';
import type { Accusation } from '../members/accusation.ts';
import { isLive, type Book, type Status } from '../../core/index.ts';
import type { MembershipEvent, Member, ProbePath } from '../contract/events.ts';

interface MemberChange {
  /** Undefined for a new name. */
  readonly before: Member | undefined;
  readonly after: Member;
  readonly accusers: readonly Accusation[];
  /** The failed probe of this node, if that is the cause. */
  readonly path: ProbePath | undefined;
  /** True if this node found out by itself. */
  readonly own: boolean;
  /** Duration of the suspicion at this node. */
  readonly afterMs: number;
  /** True if its machine was found to be lost. */
  readonly isLost?: boolean | undefined;
  readonly outage?: number | undefined;
}

export function eventsForChange(change: MemberChange): MembershipEvent[] {
  const { before, after, accusers, path, own, afterMs } = change;
  const census = change.outage !== undefined && { outage: change.outage };
  if (isLive(after.status)) {
    const events = eventsForLiveMember(before, after, afterMs);
    const { quality } = after;
    if (quality !== (before?.quality ?? 'sound')) {
      events.push({ type: `member-${quality}`, member: after });
    }
    if (after.status === 'suspect') {
      events.push({
        type: 'member-suspected',
        member: after,
        accusers,
        path,
        again: false,
        ...census,
      });
    }
    return events;
  }
  if (before === undefined) return []; // The application never saw it alive.
  if (after.status === 'dead') {
    if (!isLive(before.status)) return [];
    const failed = {
      type: 'member-failed',
      member: after,
      accusers,
      own,
      afterMs,
      ...census,
    } as const;
    if (change.isLost === true) return [{ ...failed, lost: true }];
    if (before.status === 'suspect' || !isCrash({ status: 'dead', accusers })) return [failed];
    // The death has overtaken its suspicion.
    const member = { ...after, status: 'suspect' } as const;
    return [{ type: 'member-suspected', member, accusers, path, again: false }, failed];
  }
  if (before.status === after.status) return [];
  return [{ type: after.status === 'left' ? 'member-left' : 'member-evicted', member: after }];
}

function eventsForLiveMember(
  before: Member | undefined,
  after: Member,
  afterMs: number,
): MembershipEvent[] {
  if (before === undefined) return [{ type: 'member-joined', member: after }];
  if (!isLive(before.status) || before.nodeId !== after.nodeId) {
    return [{ type: 'member-rejoined', member: after, before }];
  }
  const events: MembershipEvent[] = [];
  if (before.status === 'suspect' && after.status === 'alive') {
    const isWithdrawn = before.counter === after.counter && before.start === after.start;
    events.push({
      type: 'member-refuted',
      member: after,
      before,
      afterMs,
      ...(isWithdrawn && { withdrawn: true }),
    });
  }
  const same =
    before.peer === after.peer &&
    before.streams === after.streams &&
    equalTags(before.tags, after.tags);
  if (!same) events.push({ type: 'member-updated', member: after, before });
  return events;
}

export function memberSnapshot(
  info: MemberInfo,
  status: Status,
  book: Book,
  tags = info.tags,
): Member {
  const { name, nodeId, peer, streams, generation, incarnation } = info;
  const address = book.addressOf(peer);
  const isSound = info.tags[UNSOUND_TAG] === undefined;
  const member: Member = {
    name,
    address,
    nodeId,
    peer,
    status,
    quality: isSound ? 'sound' : 'unsound',
    tags: withoutQuality(tags),
    streams,
    start: generation,
    counter: incarnation,
  };
  const trouble = isSound ? undefined : troubleOf(info);
  return trouble === undefined ? member : { ...member, trouble };
}

/** True for a death after a refused connection. */
export function isCrash({ accusers, status }: Pick<MemberUpdate, 'accusers' | 'status'>): boolean {
  return status === 'dead' && accusers.some(({ met }) => met === 'refused');
}

/** True for `alive` and `suspect`. */
