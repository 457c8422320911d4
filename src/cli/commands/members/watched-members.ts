import { isLive } from '../../../membership/api/member.ts';
import type { AgentEvent, ListedMember } from '../../../agent/client/messages.ts';
import { timesAfter } from '../../../agent/client/shown-status.ts';
import { memberChanges } from '../../../systems/observe/member-changes.ts';
import type { ListChange } from '../../text/observed-event-text.ts';
import type { IsWanted } from './member-filter.ts';

/** Member list of an agent, kept current by its events. */
export class WatchedMembers {
  readonly #filter: IsWanted;
  #members = new Map<string, ListedMember>();
  /** Names of all members that were live at some time. */
  readonly #live = new Set<string>();
  #agentName = '';

  constructor(filter: IsWanted) {
    this.#filter = filter;
  }

  /** Wanted members, sorted by name. */
  get list(): ListedMember[] {
    const wanted = [...this.#members.values()].filter((member) => this.#isWanted(member));
    return wanted.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Replaces the whole list. Returns the changes of wanted members. */
  replaceAll(members: readonly ListedMember[]): ListChange[] {
    const before = this.#members;
    this.#members = new Map(members.map((member) => [member.name, member]));
    return this.#changes(before, this.#members);
  }

  /** Applies an event of the agent. Returns the changes of wanted members. */
  apply(event: AgentEvent, now: number): ListChange[] {
    if (event.type === 'snapshot') {
      this.#agentName = event.info.name;
      return this.replaceAll(event.members);
    }
    if (event.type === 'closed' && (event.reason === 'left' || event.reason === 'evicted')) {
      const status = event.reason;
      return this.replaceAll(
        [...this.#members.values()].map((member) =>
          member.name === this.#agentName ? { ...member, status, since: now } : member,
        ),
      );
    }
    if (!('member' in event)) return [];
    const { name } = event.member;
    const known = this.#members.get(name);
    // Events have neither the round trip nor the time.
    const times = timesAfter(known, event.member, now);
    const member = { ...event.member, rttMs: known?.rttMs ?? null, ...times };
    this.#members.set(name, member);
    return this.#changes(new Map(known && [[name, known]]), new Map([[name, member]]));
  }

  #changes(
    before: ReadonlyMap<string, ListedMember>,
    after: ReadonlyMap<string, ListedMember>,
  ): ListChange[] {
    for (const member of after.values()) if (isLive(member)) this.#live.add(member.name);
    const instances = [...before].map(
      ([name, member]) => [name, endedIfReplaced(member, after.get(name))] as const,
    );
    const qualities = [...after.values()]
      .filter(({ name, quality }) => quality !== (before.get(name)?.quality ?? 'sound'))
      .map((member) => ({ type: `member-${member.quality}` as const, member }));
    return [...memberChanges(new Map(instances), after), ...qualities].filter(
      (event) =>
        'member' in event &&
        [before, after].some((members) => {
          const member = members.get(event.member.name);
          return member !== undefined && this.#isWanted(member);
        }),
    );
  }

  #isWanted(member: ListedMember): boolean {
    return this.#filter(member, this.#live.has(member.name));
  }
}

/** If a new instance has replaced a member, the old one has ended. It did not refute anything. */
function endedIfReplaced(member: ListedMember, next: ListedMember | undefined): ListedMember {
  const isReplaced = next !== undefined && next.nodeId !== member.nodeId;
  return isReplaced ? { ...member, status: 'dead' } : member;
}
