/**
 * Lets members relay how recently they have caught up with each other.
 *
 * "B has applied everything that M had applied at time t" is transitive: it also holds for A, once
 * A has applied everything that B has. So B's reply to a sync carries its age for each member, and
 * A counts these back from the moment it asked, which is before B replied. No clocks are compared.
 *
 * Relayed times only count toward the majority in `freshness.ts`. They say nothing about a member's
 * caches or whether this node can reach it, so holds, leases and openings need a direct reply.
 */
import { coverageMark, nodeId, parseWord } from '../../core/index.ts';
import type { Contact, Contacts, RelayedAge } from './contacts.ts';
import { AGE_STEP_MS, AGES_MAX, UNKNOWN_AGE, type Ages, type Digest } from './messages.ts';

/** The live members except guests, sorted by nodeId. Members usually agree on this list. */
export class AgeTable {
  readonly digest: Digest;
  readonly #contacts: Contacts;
  readonly #members: readonly Contact[];

  constructor(self: Contact, contacts: Contacts) {
    this.#contacts = contacts;
    this.#members = [self, ...contacts.list]
      .filter(({ isGuest, state }) => !isGuest && state !== 'lost')
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1))
      .slice(0, AGES_MAX);
    // NodeIds are random, so their XOR identifies the set.
    const xorAt = (start: number): number =>
      this.#members.reduce((bits, one) => bits ^ parseWord(one.nodeId, start), 0);
    this.digest = nodeId(xorAt(0), xorAt(8));
  }

  /** Omits the nodeIds if the receiver has the same list. */
  write(theirDigest: Digest, now: number): Ages {
    const steps = Uint8Array.from(this.#members, ({ caughtUpMs }) =>
      Math.min(UNKNOWN_AGE, Math.max(0, Math.ceil((now - caughtUpMs) / AGE_STEP_MS))),
    );
    const members =
      theirDigest === this.digest ? theirDigest : this.#members.map((one) => one.nodeId);
    return { members, steps };
  }

  /** Returns the ages of the members that this node knows, or undefined if they are malformed. */
  read({ members, steps }: Ages): RelayedAge[] | undefined {
    const isDigest = typeof members === 'string';
    // The list has changed since the request.
    if (isDigest && members !== this.digest) return [];
    const listed = isDigest ? this.#members : members.map((id) => this.#contacts.find(id));
    if (listed.length !== steps.length) return undefined;
    coverageMark(isDigest ? 'cache-ages-by-position' : 'cache-ages-by-node-id');
    const ages: RelayedAge[] = [];
    for (const [i, contact] of listed.entries()) {
      if (contact !== undefined && steps[i] !== UNKNOWN_AGE)
        ages.push({ contact, ageMs: steps[i]! * AGE_STEP_MS });
    }
    return ages;
  }
}
