import type { Membership, MemberView, Peer } from '../../core/index.ts';

/** Limits memory. Equal lists that are read afterwards may not share an array. */
const VIEWS_MAX = 1_000_000;

interface ReadList {
  readonly protocol: Membership;
  readonly version: number;
  /** Identifies the cluster and the content. */
  readonly key: string;
  readonly members: readonly MemberView[];
}

/**
 * Reads member lists for checkers, each only after it has changed. Nodes of one cluster with equal
 * lists share one array, so that checkers can check it once.
 */
export class MemberLists {
  /** The last list read from each node. */
  readonly #latest = new Map<number, ReadList>();
  #shared = new Map<string, readonly MemberView[]>();
  readonly #views = new Map<Peer, MemberView[]>();
  #viewCount = 0;

  /** Releases lists that no node has any more. */
  release(): void {
    this.#shared = new Map(
      Array.from(this.#latest.values(), ({ key, members }) => [key, members] as const),
    );
  }

  read(node: number, cluster: string, protocol: Membership): readonly MemberView[] {
    const version = protocol.membersVersion;
    if (version === undefined) return [...protocol.members()];
    const before = this.#latest.get(node);
    if (before?.protocol === protocol && before.version === version) return before.members;
    const read = Array.from(protocol.members(), (member) => this.#intern(member));
    const key = `${cluster} ${hashOf(read)}`;
    const known = this.#shared.get(key);
    const members = known !== undefined && isSameList(known, read) ? known : read;
    this.#shared.set(key, members);
    this.#latest.set(node, { protocol, version, key, members });
    return members;
  }

  /** Returns one object for equal members, which saves memory and makes comparing fast. */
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

function hashOf(members: readonly MemberView[]): number {
  let hash = members.length;
  for (const { peer, start, counter, status } of members) {
    hash = (Math.imul(hash, 31) + peer + start + counter * 7 + status.charCodeAt(0)) | 0;
  }
  return hash;
}

function isSameList(a: readonly MemberView[], b: readonly MemberView[]): boolean {
  return a.length === b.length && a.every((member, i) => member === b[i]);
}

function isSameMember(a: MemberView, b: MemberView): boolean {
  return (
    a.status === b.status && a.counter === b.counter && a.start === b.start && a.name === b.name
  );
}
