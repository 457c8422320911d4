import type { Status } from '../../core/index.ts';
import type { ObservedEvent, ObservedMember } from './observed-member.ts';

// Commands load this file, and an import would evaluate every lazy export of the module.
const { isDeepStrictEqual } = process.getBuiltinModule('node:util');

/** Returns the events that lead from one member list to the next one. */
export function memberChanges(
  before: ReadonlyMap<string, ObservedMember>,
  after: ReadonlyMap<string, ObservedMember>,
): ObservedEvent[] {
  const events = [...after.values()].flatMap((member) =>
    changesOfMember(before.get(member.name), member),
  );
  for (const member of before.values())
    if (!after.has(member.name)) events.push({ type: 'member-removed', member });
  return events;
}

function changesOfMember(
  before: ObservedMember | undefined,
  member: ObservedMember,
): ObservedEvent[] {
  if (before === undefined) {
    const joined = { type: 'member-joined', member } as const;
    return member.status === 'alive'
      ? [joined]
      : [joined, { type: STATUS_EVENTS[member.status], member }];
  }
  const events: ObservedEvent[] = [];
  if (member.status !== before.status)
    events.push({ type: statusEvent(before.status, member.status), member });
  const [now, old] = [comparable(member), comparable(before)];
  const changed = (['address', 'tags', 'views'] as const).filter(
    (field) => !isDeepStrictEqual(now[field], old[field]),
  );
  if (changed.length > 0) events.push({ type: 'member-updated', member, before, changed });
  return events;
}

/** Without the views that agree: a node that stops to answer is no news about all others. */
function comparable({ status, views = {}, ...member }: ObservedMember) {
  const others = Object.entries(views).filter(([, view]) => view !== status);
  return { ...member, views: Object.fromEntries(others) };
}

const STATUS_EVENTS = {
  suspect: 'member-suspected',
  dead: 'member-failed',
  left: 'member-left',
  evicted: 'member-removed',
} as const;

function statusEvent(before: Status, status: Status) {
  if (status !== 'alive') return STATUS_EVENTS[status];
  return before === 'suspect' ? 'member-refuted' : 'member-rejoined';
}
