/**
 * Contacts dead members, and seeds without a live member, again and again. So the two sides of a
 * partition find each other when it has healed, however long it lasted.
 */
import { ANYONE, coverageMark, type Address, type Peer } from '../../core/index.ts';
import type { PushPull } from '../dissemination/push-pull.ts';
import type { SeedAddresses } from './seed-addresses.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { Member } from '../contract/events.ts';
import { Timer } from '../contract/timers.ts';
import type { MemberInfo } from '../members/member-info.ts';
import type { MembershipView } from '../swim/membership-view.ts';

export class Reconnector {
  readonly #view: MembershipView;
  readonly #addresses: SeedAddresses;
  readonly #pushPull: PushPull;
  #nextReplacementMs = -Infinity;
  /** Every second round uses streams, because UDP may be blocked. */
  #byStream = false;
  /** Dead members at whose address a foreign node answers. */
  #backoffs:
    | WeakMap<MemberInfo, { readonly sinceMs: number; readonly untilMs: number }>
    | undefined;

  constructor(view: MembershipView, addresses: SeedAddresses, pushPull: PushPull) {
    this.#view = view;
    this.#addresses = addresses;
    this.#pushPull = pushPull;
  }

  schedule(env: MembershipEnv): void {
    const { reconnectIntervalMs } = this.#view.config;
    env.after(reconnectIntervalMs * (0.5 + env.random.float()), Timer.Reconnect);
  }

  /**
   * Contacts missing members: a lone node some of them each time, a node of a large cluster one of
   * them now and then.
   */
  handleTimer(env: MembershipEnv): void {
    const chance = env.random.float();
    // Most nodes of a large cluster contact nobody, so they need not search their member list.
    const { hasJoined } = this.#view.progress;
    const { previous, seeds } = this.#addresses;
    const lengthMax = this.#view.tombstones.size + seeds.size + previous.size;
    const candidates = hasJoined && this.#tries(lengthMax, chance) > 0 ? this.#candidates(env) : [];
    const { length } = candidates;
    const count = this.#tries(length, chance);
    const first = env.random.below(Math.max(1, length));
    // Many members that ended long ago must not delay the end of a partition, or a seed.
    const latest = Math.min(length, Math.max(TRIES_MAX, this.#view.roster.live));
    for (let i = 0; i < count; i++) {
      coverageMark('reconnect');
      const among = i % 2 === 0 ? length : latest;
      const peer = candidates[length - among + ((first + i) % among)] as Peer;
      this.#contact(env, this.#view.book.anyoneAt(peer), this.#byStream);
    }
    if (count > 0) this.#byStream = !this.#byStream;
    this.schedule(env);
  }

  /** Contacts this node's share of addresses that all members know. */
  contactShare(env: MembershipEnv, addresses: readonly Address[], byStream = false): void {
    const count = this.#tries(addresses.length, env.random.float());
    this.contactSome(env, addresses, count, byStream);
  }

  /** A new instance at its address says so, which leads to `handleReplacedInstance`. */
  ping(env: MembershipEnv, { address, nodeId }: Member): void {
    const view = this.#view;
    env.send(view.book.peer(address, nodeId), { type: 'ping', seq: view.nextSeq(), updates: [] });
  }

  contactSome(
    env: MembershipEnv,
    addresses: readonly Address[],
    count = addresses.length,
    byStream = false,
  ): void {
    const first = count < addresses.length ? env.random.below(addresses.length) : 0;
    for (let i = 0; i < Math.min(count, addresses.length); i++) {
      const address = addresses[(first + i) % addresses.length]!;
      this.#contact(env, this.#view.book.peer(address, ANYONE), byStream);
    }
  }

  /**
   * Contacts a new instance at the address of a member. Usually that is the restarted member, and
   * it may know others that restarted. The hosts reject nodes of other clusters.
   */
  handleReplacedInstance(env: MembershipEnv, peer: Peer): void {
    if (env.now < this.#nextReplacementMs || this.#view.roster.slotOfPeer(peer) < 0) return;
    coverageMark('tenant-asked');
    this.#nextReplacementMs = env.now + this.#view.config.gossipIntervalMs;
    this.#contact(env, this.#view.book.anyoneAt(peer));
  }

  /**
   * Backs off from the dead members at an address where a foreign node answers: one with another
   * key or cluster name. It never gives up, because a member may have the wrong key for a while.
   */
  handleForeignNode(now: number, address: Address): void {
    for (const info of this.#view.deadMembers()) {
      if (this.#view.book.addressOf(info.peer) !== address) continue;
      const sinceMs = this.#backoffs?.get(info)?.sinceMs ?? now;
      const untilMs = now + Math.min(now - sinceMs, BACKOFF_MS_MAX);
      (this.#backoffs ??= new WeakMap()).set(info, { sinceMs, untilMs });
    }
  }

  /** Dead members, except those at whose address a foreign node has recently answered. */
  *#membersToRetry(now: number): Generator<MemberInfo> {
    for (const info of this.#view.deadMembers()) {
      if (now >= (this.#backoffs?.get(info)?.untilMs ?? now)) yield info;
    }
  }

  /** Number of attempts in this interval. `chance`, from 0 to 1, decides how it is rounded. */
  #tries(candidates: number, chance: number): number {
    const share = (candidates * TRIES_PER_CANDIDATE) / Math.max(1, this.#view.roster.live);
    return Math.floor(Math.min(share, candidates, TRIES_MAX) + chance);
  }

  /** While UDP is known to be blocked, a packet only tries whether that has ended. */
  #contact(env: MembershipEnv, to: Peer, byStream = false): void {
    this.#pushPull.sendRequest(env, to, byStream);
    if (!byStream && this.#view.packetChecks?.isBlocked === true)
      this.#pushPull.sendRequest(env, to, true);
  }

  /** Dead members in the order of their deaths, then seeds. None at the address of this node. */
  #candidates({ now, self }: MembershipEnv): Peer[] {
    const { book } = this.#view;
    const candidates: Peer[] = [];
    for (const { peer } of this.#membersToRetry(now)) candidates.push(peer);
    const missing = this.#view.withoutMembers(this.#addresses.expected(now));
    for (const seed of missing) candidates.push(book.peer(seed, ANYONE));
    return candidates.filter((peer) => book.addressOf(peer) !== book.addressOf(self));
  }
}

/** Attempts per missing member and interval, by all live members together. */
const TRIES_PER_CANDIDATE = 4;
/** Attempts of one node in each interval. */
export const TRIES_MAX = 16;
/** The new owner of an address then gets a few packets an hour. */
const BACKOFF_MS_MAX = 3_600_000;
