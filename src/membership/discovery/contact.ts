/**
 * Decides which listed addresses this node contacts, and when.
 *
 * | when                          | whom                                                       |
 * | ----------------------------- | ---------------------------------------------------------- |
 * | it joins                      | all of them; in a crowd on one machine, the oldest first   |
 * | it has joined, on one machine | the newest, which gossip would reach last                  |
 * | a source reports              | its share of those without a member, at most once a second |
 * | it is no fixed seed           | if it's one of three sentries, an alive seed, every second |
 * | no fixed seed is alive        | its share of the seeds, every second                       |
 * | its map is unsettled          | the seeds that haven't answered, every second              |
 *
 * The shares add up to a few contacts per address, however large the cluster is.
 */
import { Alarm, ROUNDING_MS, withoutStream, type Address } from '../../core/index.ts';
import type { MembershipEnv, SeedDials } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MemberList } from '../list/member-list.ts';
import { isGuest } from '../members/guest.ts';
import type { Candidates } from './candidates.ts';
import type { Listing } from './listing.ts';
import { TRIES_MAX, type Reconnector } from './reconnector.ts';

export class Contact implements SeedDials {
  readonly #view: MemberList;
  readonly #candidates: Candidates;
  readonly #reconnector: Reconnector;
  readonly #dials = new Alarm(Timer.DialSeeds);
  #contactedMs = -Infinity;
  #dialedSilentMs = -Infinity;

  constructor(view: MemberList, candidates: Candidates, reconnector: Reconnector) {
    this.#view = view;
    this.#candidates = candidates;
    this.#reconnector = reconnector;
  }

  /** The addresses through which this node may join. */
  get seeds(): Address[] {
    return this.#listings.flatMap((listing) => {
      const { addresses, isLocal } = listing.report;
      if (isLocal !== true || this.#view.progress.hasJoined) return addresses;
      // Processes that all asked each other would keep each other too busy to reply.
      const others = this.#others(addresses);
      const turn = Math.min(Math.floor(listing.reportCount / TURN_REPORTS), 16);
      return others.length <= FEW ? others : others.slice(0, OLDEST_COUNT << turn);
    });
  }

  handleJoined(env: MembershipEnv): void {
    for (const { report } of this.#listings) {
      if (report.isLocal === true)
        this.#reconnector.contactSome(env, this.#others(report.addresses).slice(-FEW));
    }
  }

  /** Call it for each report after the join. */
  handleReport(env: MembershipEnv, hasNewAddresses: boolean): void {
    if (!hasNewAddresses && !isDue(this.#contactedMs, env.now)) return;
    const strangers = this.#candidates.withoutMembers(this.#others(this.seeds));
    if (strangers.length === 0) return;
    this.#contactedMs = env.now;
    this.#reconnector.contactShare(env, strangers);
  }

  dialSoon(env: MembershipEnv): void {
    const { downSeeds, liveSeed } = this.#candidates;
    if (downSeeds.length > 0 || liveSeed !== undefined) this.#dials.set(env, INTERVAL_MS);
  }

  /** Uses streams, because packets to an address that was silent are held back for seconds. */
  handleDialTimer(env: MembershipEnv): void {
    if (!this.#dials.handleTimer(env.now)) return;
    const { phases, progress } = this.#view;
    const { downSeeds, liveSeed } = this.#candidates;
    if (progress.hasJoined && !phases.isLeaving) {
      const isSentry = this.#isSentry;
      if (isSentry && liveSeed !== undefined) this.#reconnector.ping(env, liveSeed);
      if (isSentry) this.#reconnector.contactSome(env, downSeeds, TRIES_MAX, true);
      else if (downSeeds.length > 0) this.#reconnector.contactShare(env, downSeeds, true);
    }
    this.dialSoon(env);
  }

  dialSilentSeeds(env: MembershipEnv): void {
    if (!isDue(this.#dialedSilentMs, env.now)) return;
    this.#dialedSilentMs = env.now;
    this.#reconnector.contactSome(env, [...this.#candidates.silentSeeds], TRIES_MAX, true);
  }

  /**
   * Random probes and shares can miss a restarted seed for longer than it listens. So the members
   * with the lowest ids, apart from the seeds, always try.
   */
  get #isSentry(): boolean {
    const { book, self } = this.#view;
    const seeds = new Set(this.seeds.map(withoutStream));
    let lower = 0;
    for (const info of this.#view.liveMembers()) {
      if (info.nodeId >= self.info.nodeId || isGuest(info)) continue;
      if (!seeds.has(withoutStream(book.addressOf(info.peer))) && ++lower === SENTRIES)
        return false;
    }
    return true;
  }

  get #listings(): Listing[] {
    return [...this.#candidates.listings.values()];
  }

  #others(addresses: readonly Address[]): Address[] {
    const own = this.#view.book.addressOf(this.#view.self.info.peer);
    return addresses.filter((address) => address !== own);
  }
}

function isDue(lastMs: number, now: number): boolean {
  return now - lastMs >= INTERVAL_MS - ROUNDING_MS;
}

/** Half of the time for which a new cluster listens. */
const INTERVAL_MS = 1000;
/** Two may fail together with the seed. */
const SENTRIES = 3;
/** So many processes can all contact each other. */
const FEW = 8;
/** As many as a join asks at first. They are the most likely to be ready. */
const OLDEST_COUNT = 3;
/** Twice as many are asked after a second, or later on a busy machine, which is slow to reply. */
const TURN_REPORTS = 5;
