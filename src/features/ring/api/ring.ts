import type { Tags } from '../../../membership/members/member-info.ts';
import { Rendezvous } from '../../../membership/members/rendezvous.ts';
import { checkTags } from '../../../membership/contract/config.ts';
import { checkCount, checkName, checkOptionNames, checkText } from '../../../core/arguments.ts';
import { limitArguments } from '../../../membership/api/limit-arguments.ts';
import { Subscriptions } from '../../../membership/api/live-members.ts';
import type { MembersChange } from '../../../membership/api/live-members.ts';
import type { Member } from '../../../membership/api/member.ts';
import { notRunningError, UsageError, type HearsayError } from '../../../core/index.ts';
import type { AbortSignalLike } from '../../../membership/api/node-handle.ts';
import type { Content } from '../../kit/content.ts';
import type { Messenger } from '../../kit/route.ts';
import { OwnerRoute, type RouteParts } from './owner-route.ts';
import { ringOwners, weightIn } from '../owners.ts';
import { givenSignal, type SubscribeOptions } from '../../../membership/api/subscription.ts';

/** Options for `cluster.ring`. Use the same options in every process. */
export interface RingOptions {
  /** Only members with all of these tags own keys. Default: all live members. */
  readonly where?: Tags | undefined;
  /**
   * Name of the tag that holds each member's weight, such as `'2'` or `'0.5'`. Members own keys in
   * proportion to their weight. A member without the tag has weight 1, and one with `'0'` or a
   * non-numeric value owns no keys. Default: equal weights.
   */
  readonly weightTag?: string | undefined;
}

/** Emitted when a ring's members or their weights change, so that some keys have new owners. */
export interface RingMove extends MembersChange {
  /** Returns the owner of a key before this change. */
  readonly ownerBefore: (key: string) => Member | undefined;
}

/** Options for `ring.send`. */
export interface RingSendOptions {
  /** Time for the whole call, with any wait for a new owner: 1 to 600,000 ms. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the call, or its wait for a new owner. See `cluster.send`. */
  readonly signal?: AbortSignalLike | undefined;
}

/** Twice that of `send`: a leaving owner finishes its calls before the next owner starts ours. */
const SEND_TIMEOUT_MS = 10_000;

interface RingParts extends RouteParts {
  readonly mayOwn: (member: Member) => boolean;
  readonly calls: Messenger;
}

/**
 * Assigns each key to one live member, for sharding. When a member joins or leaves, only its own
 * keys move (rendezvous hashing). Lookups are local, and the ring doesn't move any data.
 *
 * Members with the same member list agree on owners. A joining member takes its keys immediately,
 * so its handlers can overlap with the old owner's for as long as those run, and a key has one
 * owner on each side of a partition. To serialize a key's calls, take a lock around `send`.
 * `unsound` (degraded) members own keys only if all members are unsound.
 *
 * @example
 * const ring = cluster.ring('rooms', { where: { role: 'worker' } });
 * await ring.send('lobby', 'enter', 'lobby');
 */
export class Ring {
  /** Name of the ring. Rings with different names distribute the same keys differently. */
  readonly name: string;
  readonly #parts: RingParts;
  readonly #where: Tags;
  readonly #weightOf: (member: Member) => number;
  readonly #subscriptions: Subscriptions<RingMove>;
  #cache: { readonly of: readonly Member[]; readonly hashing: Rendezvous<Member> } | undefined;

  static {
    limitArguments(this.prototype, {
      throws: {
        ownerOf: ['key'],
        owners: ['key', 'count'],
        isMine: ['key'],
        on: ['type', 'listener', 'options'],
        off: ['type', 'listener'],
      },
      rejects: { send: ['key', 'name', 'payload', 'options'] },
    });
  }

  /** @internal */
  constructor(name: string, options: RingOptions, parts: RingParts) {
    const { live, node } = parts;
    checkName('ring: name', name, RING_NAME_BYTES_MAX);
    checkOptionNames('ring', options, ['where', 'weightTag']);
    const { weightTag } = options;
    if (weightTag !== undefined) checkName('ring: weightTag', weightTag, RING_NAME_BYTES_MAX);
    checkTags(options.where ?? {}, undefined, 'where');
    this.name = name;
    this.#parts = parts;
    this.#where = { ...options.where };
    this.#weightOf = (member) => {
      const weight = weightIn(member.tags, weightTag);
      if (weight !== undefined) return weight;
      const advice = `set its tag ${weightTag} to a number such as 2 or 0.5`;
      node.warnOfUse(`ring ${JSON.stringify(name)}: ${member.name} owns no keys: ${advice}`);
      return 0;
    };
    this.#subscriptions = new Subscriptions('moved', (listener) =>
      live.observe(
        () => this.members,
        (change, members) => {
          const before = new Rendezvous(name, members, this.#weightOf);
          return listener({ ...change, ownerBefore: (key) => before.first(key) });
        },
        this.#weightOf,
      ),
    );
  }

  /** Members that own keys, sorted by name. Empty after this node has left. */
  get members(): readonly Member[] {
    return [...this.#hashing.members];
  }

  /** Returns the owner of a key; undefined if the ring has no members. */
  ownerOf(key: string): Member | undefined {
    checkText('ring: key', key);
    return this.#hashing.first(key);
  }

  /** Returns up to `count` members: the owner, followed by its successors in failover order. */
  owners(key: string, count: number): Member[] {
    checkText('ring: key', key);
    checkCount('ring.owners: count', count, 0);
    return this.#hashing.ranked(key, count);
  }

  /** True if this node owns the key. */
  isMine(key: string): boolean {
    return this.ownerOf(key)?.name === this.#parts.node.name;
  }

  /**
   * Calls the key's owner, like `cluster.send`. If the owner is leaving, restarting or still
   * registering its handler, the call waits. It never repeats a call whose handler may have run.
   *
   * Rejects like `cluster.send`: with NO_SUCH_MEMBER if the ring is empty, and with MEMBER_LEAVING
   * if the key hasn't moved within `timeoutMs`.
   */
  send<R = Content | undefined>(
    key: string,
    name: string,
    payload?: unknown,
    options: RingSendOptions = {},
  ): Promise<R> {
    return this.#parts.node.wrapPromise(this.#send(key, name, payload, options) as Promise<R>);
  }

  /**
   * Adds a listener for `moved`, which fires when keys change owners: once after a burst of
   * membership or weight changes, and when this node stops. `ownerOf` reflects a change before the
   * event fires.
   */
  on(type: 'moved', listener: (move: RingMove) => unknown, options?: SubscribeOptions): this {
    this.#subscriptions.add(type, listener, options);
    return this;
  }

  /** Removes a listener. */
  off(type: 'moved', listener: (move: RingMove) => unknown): this {
    if (type === 'moved') this.#subscriptions.remove(listener);
    return this;
  }

  async #send(
    key: string,
    name: string,
    payload: unknown,
    options: RingSendOptions,
  ): Promise<unknown> {
    checkOptionNames('ring.send', options, ['timeoutMs', 'signal']);
    const { timeoutMs = SEND_TIMEOUT_MS } = options;
    const signal = givenSignal('ring.send', options);
    const owners = {
      current: () => this.ownerOf(key),
      where: this.#where,
      emptyError: () => this.#emptyError(),
    };
    const route = new OwnerRoute(this.#parts, owners, name);
    const to = route.owner?.name ?? '';
    return this.#parts.calls.send(to, name, payload, { timeoutMs, signal }, route);
  }

  #emptyError(): HearsayError {
    if (this.#parts.node.last?.phase !== 'running') return notRunningError('ring.send');
    const text = `ring.send: the ring ${JSON.stringify(this.name)} has no members`;
    return new UsageError('NO_SUCH_MEMBER', `${text}: start one, or check \`where\` and the tags`);
  }

  get #hashing(): Rendezvous<Member> {
    const { list } = this.#parts.live;
    if (this.#cache?.of !== list) {
      this.#cache = {
        of: list,
        hashing: ringOwners(
          this.name,
          this.#where,
          list.filter(this.#parts.mayOwn),
          this.#weightOf,
        ),
      };
    }
    return this.#cache.hashing;
  }
}

/** The same as for topics and queries. */
const RING_NAME_BYTES_MAX = 128;
