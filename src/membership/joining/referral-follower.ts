/** A new node that a busy seed has referred to another member, see `list-server.ts`. */
import { coverageMark, RateLimit, ROUNDING_MS, type Peer } from '../../core/index.ts';
import { hashesOf } from '../dissemination/digest.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';
import type { PushPullState } from '../wire/messages.ts';
import { Timer } from '../contract/timers.ts';
import { DIGEST_HASHES_MAX, type Referral } from '../wire/digest-codec.ts';

interface Download {
  readonly source: Peer;
  /** The seeds that are waiting for the digest. One download serves them all. */
  readonly seeds: Set<Peer>;
  deadlineMs: number;
}

export class ReferralFollower {
  readonly #list: MemberList;
  #download: Download | undefined;
  #hasTried = false;
  /** A digest can be thousands of times as long as the referral that asks for it. */
  readonly #limit = new RateLimit(SEEDS_MAX);

  constructor(list: MemberList) {
    this.#list = list;
  }

  handleReferral(env: MembershipEnv, seed: Peer, { address, nodeId }: Referral): void {
    if (!this.#limit.allow(env.now)) return;
    if (!this.#hasTried && this.#list.selfSlot < 0)
      this.#start(env, this.#list.book.peer(address, nodeId));
    const seeds = this.#download?.seeds;
    if (seeds?.has(seed) === true) return;
    if (seeds !== undefined && seeds.size < SEEDS_MAX && env.keep(seed)) seeds.add(seed);
    else this.#sendDigest(env, seed);
  }

  /** Returns true if the page belongs to the download. */
  handlePage(env: MembershipEnv, from: Peer, { last }: PushPullState): boolean {
    if (from !== this.#download?.source) return false;
    if (last) this.#finish(env, this.#download);
    else this.#awaitPage(env, this.#download);
    return true;
  }

  handleSendFailure(env: MembershipEnv, peer: Peer): void {
    if (peer === this.#download?.source) this.#finish(env, this.#download);
  }

  handleTimer(env: MembershipEnv): void {
    if (this.#download === undefined || env.now < this.#download.deadlineMs - ROUNDING_MS) return;
    coverageMark('referral-timeout');
    this.#finish(env, this.#download);
  }

  #start(env: MembershipEnv, source: Peer): void {
    this.#hasTried = true;
    if (!env.keep(source)) return;
    this.#download = { source, seeds: new Set(), deadlineMs: 0 };
    // Everything is missing from an empty digest.
    env.sendReliably(source, { type: 'digest', hashes: [] }, this.#list.nextSeq(), 'bulk');
    this.#awaitPage(env, this.#download);
  }

  #awaitPage(env: MembershipEnv, download: Download): void {
    download.deadlineMs = env.now + PAGE_WAIT_MS;
    env.after(PAGE_WAIT_MS, Timer.ReferralTimeout);
  }

  #finish(env: MembershipEnv, { seeds, source }: Download): void {
    this.#download = undefined;
    for (const seed of seeds) this.#sendDigest(env, seed);
    for (const peer of [source, ...seeds]) env.forget(peer);
  }

  /** If the list has too many entries for one digest, the seed sends the others again. */
  #sendDigest(env: MembershipEnv, seed: Peer): void {
    const hashes = hashesOf(this.#list.roster).slice(0, DIGEST_HASHES_MAX);
    env.sendReliably(seed, { type: 'join-digest', hashes }, this.#list.nextSeq(), 'bulk');
  }
}

/** Half of the time for which the first sync waits for a seed's list. */
const PAGE_WAIT_MS = 1000;
/** As many as one round of join requests can reach. */
const SEEDS_MAX = 64;
