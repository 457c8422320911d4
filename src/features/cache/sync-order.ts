/**
 * Chooses the members that this node syncs with each second.
 *
 * Members that relay ages (`ages.ts`) take turns, seven at a time. Each node has its own
 * pseudo-random order, so the load is even, and every pair still syncs directly now and then.
 * A member is asked every second instead if its own reply matters:
 *
 * | the member                            | its reply                                    |
 * | ------------------------------------- | -------------------------------------------- |
 * | lacks one of this node's caches       | renews the lease, see `opening.ts`           |
 * | hasn't replied yet                    | is needed before it can relay ages           |
 * | is silent                             | returns it to the rings                      |
 * | hasn't replied since the last hold    | ends that hold, and confirms an opened cache |
 * | has sent a message that was lost      | repairs this node's copy of its vector       |
 * | is awaited by a miss, or loads a key  | shows that it hasn't hung                    |
 */
import { hashText } from '../../core/index.ts';
import type { Contact } from './contacts.ts';

export interface SyncingNode {
  readonly self: Contact;
  /** The members that misses are waiting for. */
  awaited(): Iterable<Contact>;
  /** True if a member has opened all caches of this node, and is permitted to use them. */
  sharesCaches(contact: Contact): boolean;
}

export interface Round {
  /** Those that are asked for their ages. */
  readonly sampled: ReadonlySet<Contact>;
  readonly skipped: ReadonlySet<Contact>;
}

export class SyncOrder {
  readonly #node: SyncingNode;
  /** Where the next sample starts on the circle of 32-bit hashes. */
  #cursor = 0;

  constructor(node: SyncingNode) {
    this.#node = node;
  }

  /** @param heldMs time of the sync for the last hold */
  next(contacts: readonly Contact[], heldMs: number): Round {
    const relays = contacts.filter(
      (one) =>
        one.lease !== undefined && one.state === 'responsive' && this.#node.sharesCaches(one),
    );
    if (relays.length <= SAMPLE_SIZE) return EVERYONE;
    const seed = hashText(this.#node.self.nodeId);
    const turns = relays
      .map((one) => ({ one, distance: (hashText(one.nodeId, seed) - this.#cursor) >>> 0 }))
      .sort((a, b) => a.distance - b.distance);
    this.#cursor = (this.#cursor + turns[SAMPLE_SIZE]!.distance) >>> 0;
    const others = turns.map(({ one }) => one);
    const sampled = new Set(others.splice(0, SAMPLE_SIZE));
    const skipped = new Set(others.filter((one) => one.syncedMs >= heldMs && !one.vector.hasGap));
    for (const contact of this.#node.awaited()) skipped.delete(contact);
    return { sampled, skipped };
  }
}

const EVERYONE: Round = { sampled: new Set(), skipped: new Set() };
/** Members per second. Ages then reach a majority of 256 members in about 2.5 s. */
export const SAMPLE_SIZE = 7;
