import type { Book, Peer } from '../../core/index.ts';
import { lowest, unreachableIn } from './cluster-state.ts';
import type { AkkaMember, ClusterState } from './messages.ts';

/** Decides which side of a partition stops: the strategy keep-majority. */
export class SplitBrainResolver {
  readonly #stableAfterMs: number;
  /** Times of the first and the last change since all members were reachable. */
  #firstMs = 0;
  #lastMs = 0;
  #changes = 0;

  /** @param stableAfterMs time without a change before a decision; 0: never decide */
  constructor(stableAfterMs: number) {
    this.#stableAfterMs = stableAfterMs;
  }

  /** Records that other members are unreachable than before. */
  handleChange(now: number, unreachable: number): void {
    if (this.#changes === 0) this.#firstMs = now;
    this.#changes = unreachable === 0 ? 0 : this.#changes + 1;
    this.#lastMs = now;
  }

  /** Returns the members that must stop, if it is time to decide. */
  decide(state: ClusterState, self: Peer, now: number, book: Book): readonly AkkaMember[] {
    if (this.#changes === 0 || this.#stableAfterMs === 0) return [];
    const members = [...state.members.values()].filter(({ status }) => status !== 'down');
    const unstableMs = this.#stableAfterMs * (1 + UNSTABLE_SHARE);
    if (this.#changes > 2 && now - this.#firstMs > unstableMs) return members;
    if (now - this.#lastMs < this.#stableAfterMs) return [];
    const unreachable = unreachableIn(state);
    const lost = members.filter(({ peer }) => peer !== self && unreachable.has(peer));
    const kept = members.filter((member) => !lost.includes(member));
    const isTie = kept.length === lost.length;
    const stays = isTie ? kept.includes(lowest(members, book)!) : kept.length > lost.length;
    return stays ? lost : kept;
  }
}

/** `down-all-when-unstable`: all stop if changes go on for this share of the time longer. */
const UNSTABLE_SHARE = 3 / 4;
