import { hasTags, type Tags } from '../members/member-info.ts';
import type { Quality } from '../members/quality.ts';
import { badArgument, checkOptionNames, isObject } from '../../core/arguments.ts';
import { Subscriptions, type LiveMembers, type MembersChange } from './live-members.ts';
import type { Member } from './member.ts';
import type { SubscribeOptions } from './subscription.ts';

/**
 * Members of the cluster that this node knows, itself included.
 *
 * Iteration, `size` and `where` cover live members: those that are alive or suspect. Each
 * {@link Member} is a snapshot that does not change.
 *
 * @example
 * for (const { name, address } of cluster.members) console.log(name, address);
 */
export class Members implements Iterable<Member> {
  readonly #all: (onlyLive?: boolean) => Iterable<Member>;
  readonly #get: (name: string) => Member | undefined;
  readonly #live: () => number;
  readonly #subscriptions: Subscriptions<MembersChange>;

  /** @internal */
  constructor(
    all: (onlyLive?: boolean) => Iterable<Member>,
    get: (name: string) => Member | undefined,
    live: () => number,
    changes?: LiveMembers,
  ) {
    this.#all = all;
    this.#get = get;
    this.#live = live;
    this.#subscriptions = new Subscriptions(
      'change',
      (listener) =>
        changes?.observe(
          () => this.where({}, { quality: 'sound' }),
          (change) => listener(change),
        ) ?? (() => {}),
    );
  }

  /** Iterates over the live members, this node included. */
  [Symbol.iterator](): Iterator<Member> {
    return this.#all(true)[Symbol.iterator]();
  }

  /** Number of live members, this node included. */
  get size(): number {
    return this.#live();
  }

  /** Returns a member in any status; undefined if the name is unknown. */
  get(name: string): Member | undefined {
    return this.#get(name);
  }

  /**
   * Returns the live members that have all of these tags, and this quality if one is given:
   * `where({ role: 'db' }, { quality: 'sound' })`.
   */
  where(tags: Tags, options: { readonly quality?: Quality | undefined } = {}): Member[] {
    if (!isObject(tags) || Object.values(tags).some(isObject)) {
      throw badArgument('where', "expected tags such as { role: 'db' }, or {} for all");
    }
    checkOptionNames('where', options, ['quality']);
    const { quality } = options;
    if (![undefined, 'sound', 'unsound'].includes(quality)) {
      throw badArgument('where: quality', 'expected sound or unsound');
    }
    return [...this].filter(
      (member) => hasTags(member.tags, tags) && member.quality === (quality ?? member.quality),
    );
  }

  /** Returns all known members, also dead, left and evicted ones. */
  all(): Member[] {
    return [...this.#all()];
  }

  /**
   * Adds a listener for `change`: the set of live, `sound` members has changed. A burst of changes
   * gives one event. It comes after half a second without changes and without a suspect member, and
   * after 5 s at the latest.
   */
  on(
    type: 'change',
    listener: (change: MembersChange) => unknown,
    options?: SubscribeOptions,
  ): this {
    this.#subscriptions.add(type, listener, options);
    return this;
  }

  /** Removes a listener. */
  off(type: 'change', listener: (change: MembersChange) => unknown): this {
    if (type === 'change') this.#subscriptions.remove(listener);
    return this;
  }
}
