import { publicMember, type Member } from '../membership/api/member.ts';
import { isGuest } from '../membership/members/guest.ts';
import { hasTags, type Tags } from '../membership/members/member-info.ts';
import type { HearsayProtocol } from './protocol/protocol.ts';

/** Lists the members without guests, and rebuilds only those that have changed or been probed. */
export class MemberCache {
  readonly #protocol: HearsayProtocol;
  /** By slot. Null for a guest; undefined if it must be read again. */
  readonly #members: (Member | null | undefined)[] = [];

  constructor(protocol: HearsayProtocol) {
    this.#protocol = protocol;
    protocol.observeSlots((slot) => {
      if (slot < this.#members.length) this.#members[slot] = undefined;
    });
  }

  /** Yields copies, because callers may modify them. */
  *list(onlyLive: boolean, where?: Tags): Generator<Member> {
    for (const slot of this.#protocol.slots(onlyLive)) {
      let member = this.#members[slot];
      if (member === undefined) member = this.#members[slot] = this.#read(slot);
      if (member === null || (where !== undefined && !hasTags(member.tags, where))) continue;
      yield publicMember(member, member.probe);
    }
  }

  #read(slot: number): Member | null {
    const member = this.#protocol.memberAt(slot);
    if (member === undefined || isGuest(member)) return null;
    return publicMember(member, this.#protocol.lastProbeOf(member.name));
  }
}
