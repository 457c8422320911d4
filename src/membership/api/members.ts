import type { Tags } from '../members/member-info.ts';
import type { Quality } from '../members/quality.ts';
import { badArgument, checkOptionNames, isObject } from '../../core/arguments.ts';
import { limitArguments } from './limit-arguments.ts';
import { Subscriptions, type LiveMembers, type MembersChange } from './live-members.ts';
import type { Member } from './member.ts';
import type { SubscribeOptions } from './subscription.ts';

/**
 * The cluster members known to this node, including itself.
 *
 * Iteration, `size` and `where` cover live members: those that are alive or suspect. Each
 * {@link Member} is an immutable snapshot.
 *
 * @example
 * for (const { name, address } of cluster.members) console.log(name, address);
 */
export class Members implements Iterable<Member> {
  readonly #all: (onlyLive?: boolean, where?: Tags) => Iterable<Member>;
  readonly #get: (name: string) => Member | undefined;
  readonly #live: () => number;
  readonly #subscriptions: Subscriptions<MembersChange>;

  static {
    limitArguments(this.prototype, {
      throws: {
        get: ['name'],
        where: ['tags', 'options'],
        all: [],
        on: ['type', 'listener', 'options'],
        off: ['type', 'listener'],
      },
    });
  }

  /** @internal */
  constructor(
    all: (onlyLive?: boolean, where?: Tags) => Iterable<Member>,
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

  /** Iterates over the live members, including this node. */
  [Symbol.iterator](): Iterator<Member> {
    return this.#all(true)[Symbol.iterator]();
  }

  /** Number of live members, including this node. */
  get size(): number {
    return this.#live();
  }

  /** Returns a member regardless of its status; undefined if the name is unknown. */
  get(name: string): Member | undefined {
    return this.#get(name);
  }

  /**
   * Returns the live members that have all of these tags, optionally filtered by quality:
   * `where({ role: 'db' }, { quality: 'sound' })`.
   */
  where(tags: Tags, options: { readonly quality?: Quality | undefined } = {}): Member[] {
    if (!isObject(tags) || Object.values(tags).some((value) => typeof value !== 'string')) {
      throw badArgument('where', "expected string tags such as { role: 'db' }, or {} for all");
    }
    checkOptionNames('where', options, ['quality']);
    const { quality } = options;
    if (![undefined, 'sound', 'unsound'].includes(quality)) {
      throw badArgument('where: quality', 'expected sound or unsound');
    }
    return [...this.#all(true, tags)].filter((one) => one.quality === (quality ?? one.quality));
  }

  /** Returns all known members, including dead, left and evicted ones. */
  all(): Member[] {
    return [...this.#all()];
  }

  /**
   * Adds a listener for `change`, which fires when the set of live, `sound` members changes. It's
   * debounced: it fires after half a second with no changes and no suspect members, or after 5 s at
   * the latest.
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
