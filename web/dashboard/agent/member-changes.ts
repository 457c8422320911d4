import type { AgentEvent, ListedMember } from '../../../src/agent/client/messages.ts';
import { timesAfter } from '../../../src/agent/client/shown-status.ts';
import { compare } from '../natural-order.ts';

/** Members in the order of their names. */
export type MembersByName = ReadonlyMap<string, ListedMember>;

/** Event with the time of its arrival on this page, in ms since 1970. */
export interface ArrivedEvent {
  /** Counts the events of this page. */
  readonly id: number;
  readonly at: number;
  readonly event: Exclude<AgentEvent, { readonly type: 'snapshot' }>;
}

export function membersByName(listed: Iterable<ListedMember>): MembersByName {
  const sorted = [...listed].sort((a, b) => compare(a.name, b.name));
  return new Map(sorted.map((member) => [member.name, member]));
}

/** Returns the members after these events. */
export function applyEvents(
  members: MembersByName,
  events: readonly ArrivedEvent[],
): MembersByName {
  const changes = events.filter(({ event }) => 'member' in event);
  if (changes.length === 0) return members;
  const result = new Map(members);
  for (const { event, at } of changes) {
    if (!('member' in event)) continue;
    const { member } = event;
    const before = result.get(member.name);
    // Events have no round trips, so the last known ones stay.
    const { rttMs = null, probe } = before ?? {};
    result.set(member.name, {
      ...member,
      rttMs,
      ...(probe !== undefined && { probe }),
      ...timesAfter(before, member, at),
    });
  }
  return result.size === members.size ? result : membersByName(result.values());
}
