/**
 * Who keeps a write under a lock when the lock leader changes: the voters, or with a referee the
 * oldest members. A writer reaches most of them, and so does a reader in a later term.
 */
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
