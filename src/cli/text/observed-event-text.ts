/** Texts for the changes of a cluster of another system. */
import type { ObservedEvent, ObservedMember } from '../../systems/observe/observed-member.ts';
import { shortName } from './member-table.ts';

/** Only members of hearsay have a quality. */
export type ListChange =
  | ObservedEvent
  | { readonly type: 'member-unsound' | 'member-sound'; readonly member: ObservedMember };

export function observedEventText(event: ListChange): string {
  switch (event.type) {
    case 'unreachable':
      return `no node is responding: ${event.error.message}`;
    case 'reachable':
      return 'a node is responding again';
    case 'member-updated':
      return updateText(event.before, event.member);
    default:
      return `${nameText(event.member)} ${STATUS_TEXTS[event.type]}`;
  }
}

const STATUS_TEXTS = {
  'member-joined': 'joined',
  'member-rejoined': 'is back',
  'member-suspected': 'is suspected',
  'member-refuted': 'is alive: it refuted the suspicion',
  'member-failed': 'failed',
  'member-unsound': 'is unsound',
  'member-sound': 'is sound again',
  'member-left': 'left',
  'member-removed': 'is no longer listed',
} as const;

/** One line for each member on which the nodes disagree. */
export function differingViews(members: readonly ObservedMember[]): string[] {
  return members.flatMap((member) => {
    const views = Object.entries(member.views ?? {});
    const statuses = new Set(views.map(([, status]) => status));
    if (statuses.size < 2) return [];
    const parts = [...statuses].map((status) => {
      const nodes = views.filter((view) => view[1] === status).map(([name]) => shortName(name));
      return `${status} for ${nodes.join(', ')}`;
    });
    return [`${nameText(member)} is ${parts.join('; ')}`];
  });
}

function nameText({ address, name }: ObservedMember): string {
  return address === '' ? shortName(name) : `${shortName(name)} (${address})`;
}

function updateText(before: ObservedMember, member: ObservedMember): string {
  const changes = before.address === member.address ? [] : [`address ${member.address}`];
  for (const key of new Set([...Object.keys(before.tags), ...Object.keys(member.tags)])) {
    const [old, now] = [before.tags[key], member.tags[key]];
    if (old !== now) changes.push(now === undefined ? `no ${key}` : `${key}=${shortName(now)}`);
  }
  if (changes.length > 0) return `${nameText(member)} changed: ${changes.join(', ')}`;
  const [difference] = differingViews([member]);
  return difference ?? `${nameText(member)} is ${member.status} according to all nodes`;
}
