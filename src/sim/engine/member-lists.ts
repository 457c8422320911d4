import type { Membership, MemberView, Peer } from '../../core/index.ts';

/** Limits memory. Lists that are read afterwards share no entries with earlier ones. */
const VIEWS_MAX = 1_000_000;

/**
 * Reads member lists for checkers. Nodes of one cluster with equal lists share one array, so that
 * it is read and checked only once.
 */
export class MemberLists {
  /** Lists by cluster and content: those in use since the last release, and those before it. */
  #current = new Map<string, readonly MemberView[]>();
  #previous = new Map<string, readonly MemberView[]>();
  readonly #views = new Map<Peer, MemberView[]>();
  #viewCount = 0;

  /** Releases the lists that nobody has read since the last call. */
  release(): void {
    this.#previous = this.#current;
    this.#current = new Map();
  }

  read(cluster: string, protocol: Membership): readonly MemberView[] {
    const { membersHash } = protocol;
    if (membersHash === undefined) return [...protocol.members()];
    const key = `${cluster} ${protocol.checksum()} ${membersHash}`;
    const members =
      this.#current.get(key) ??
      this.#previous.get(key) ??
      Array.from(protocol.members(), (member) => this.#intern(member));
    this.#current.set(key, members);
    return members;
  }

  /** Returns one object for equal members, which saves memory. */
  #intern(member: MemberView): MemberView {
    if (this.#viewCount >= VIEWS_MAX) {
      this.#views.clear();
      this.#viewCount = 0;
    }
    const views = this.#views.get(member.peer);
    const known = views?.find((view) => isSameMember(view, member));
    if (known !== undefined) return known;
    if (views === undefined) this.#views.set(member.peer, [member]);
    else views.push(member);
    this.#viewCount++;
    return member;
  }
}

function isSameMember(a: MemberView, b: MemberView): boolean {
  return (
    a.status === b.status && a.counter === b.counter && a.start === b.start && a.name === b.name
  );
}
