/**
 * Who keeps a write under a lock when the lock leader changes: the voters, or with a referee the
 * oldest members. A writer reaches most of them, and so does a reader in a later term.
 */
import type { Random } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { Leadership, Route } from '../../kit/lock-cover.ts';

export class Witnesses {
  readonly #view: FeatureView;
  #oldest: { readonly version: number; readonly routes: readonly Route[] } | undefined;

  constructor(view: FeatureView) {
    this.#view = view;
  }

  /** Returns those that aren't done, unless a majority is. */
  missing({ voters }: Leadership, isDone: (witness: Route) => boolean): readonly Route[] {
    const all = voters.length > 0 ? voters : this.#oldestMembers;
    const missing = all.filter((witness) => !isDone(witness));
    return 2 * missing.length < all.length ? [] : missing;
  }

  /** Picks as many of the missing ones as a majority needs, if possible alive members. */
  fewest({ voters }: Leadership, missing: readonly Route[], random: Random): readonly Route[] {
    const { book, roster } = this.#view;
    const { length } = voters.length > 0 ? voters : this.#oldestMembers;
    const count = missing.length - ((length - 1) >> 1);
    const alive = missing.filter(({ address, nodeId }) => {
      const slot = roster.slotOfPeer(book.peer(address, nodeId));
      return slot >= 0 && roster.status(slot) === 'alive';
    });
    if (alive.length < count) return missing;
    const first = random.below(alive.length);
    return [...alive, ...alive].slice(first, first + count);
  }

  get #oldestMembers(): readonly Route[] {
    const { book, roster } = this.#view;
    if (this.#oldest?.version !== roster.version) {
      const routes = [...this.#view.liveMembers()]
        .filter((info) => !isGuest(info))
        .sort((a, b) => a.generation - b.generation || (a.name < b.name ? -1 : 1))
        .slice(0, OLDEST_COUNT)
        .map(({ nodeId, peer }) => ({ nodeId, address: book.addressOf(peer) }));
      this.#oldest = { version: roster.version, routes };
    }
    return this.#oldest.routes;
  }
}

/** The fewest that survive a failure. */
const OLDEST_COUNT = 3;
