/** The offers that have lately disappeared, which tell a restart from a misspelled name. */
import { BoundedMap } from '../../../core/index.ts';
import { isLive } from '../../../membership/api/member.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { START_MS, type OwnerHistory } from '../../kit/owner-history.ts';
import type { FormerOffer } from '../calls/hosts.ts';
import { entriesIn, SERVICE_PREFIX, takesCalls, type ServiceEntry } from '../instance.ts';
import type { States } from './catalog.ts';

export class FormerOffers {
  readonly #node: NodeHandle;
  readonly #states: States;
  readonly #history: OwnerHistory;
  /** The last value of each deleted offer as JSON, by service and member. */
  readonly #withdrawn = new BoundedMap<string, BoundedMap<string, string | undefined>>(
    SERVICES_MAX,
  );

  constructor(node: NodeHandle, states: States, history: OwnerHistory) {
    this.#node = node;
    this.#states = states;
    this.#history = history;
    states.onChange(({ json, key, name }) => {
      if (!key.startsWith(SERVICE_PREFIX)) return;
      const service = key.slice(SERVICE_PREFIX.length);
      const [before, after] = json();
      // The new value is also missing if it's large.
      if (after !== undefined || states.has(name, key)) return this.forget(service, name);
      const members = this.#withdrawn.get(service) ?? new BoundedMap(MEMBERS_MAX);
      this.#withdrawn.setNewest(service, members.setNewest(name, before));
    });
  }

  of(service: string, where: Tags): FormerOffer[] {
    const { last, platform } = this.#node;
    const now = platform.now();
    const matches = (entry: ServiceEntry): boolean => takesCalls(entry, where);
    const { gone } = this.#history;
    const isGone = (member: string): boolean =>
      now < (gone.get(member)?.atMs ?? -Infinity) + START_MS;
    // A quick leave or a crash deletes nothing.
    const members = [...gone.keys()].filter(
      (member) =>
        isGone(member) &&
        entriesIn(this.#states.get(member, SERVICE_PREFIX + service))?.some(matches),
    );
    for (const [member, json] of this.#withdrawn.get(service) ?? []) {
      // A large value isn't at hand, so it may have matched.
      if (json === undefined || entriesIn(parsed(json))?.some(matches)) members.push(member);
    }
    return members.map((member) => {
      const listed = last!.member(member);
      return { member, isGone: isGone(member), isLive: listed !== undefined && isLive(listed) };
    });
  }

  forget(service: string, member: string): void {
    this.#withdrawn.get(service)?.delete(member);
  }
}

/** Another member has written it. */
function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

const SERVICES_MAX = 1024;
/** Only the last instances of a service matter. */
const MEMBERS_MAX = 16;
