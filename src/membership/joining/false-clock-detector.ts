/**
 * Detects that this node has a wrong cluster time: most members disagree. A wrong clock can
 * cause that, or a forged join reply. Generations from the future would then win over all correct
 * ones, at this node only. With a time long past, it would reject the others for good.
 */
import { BoundedMap, coverageMark, ipOf, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { AHEAD_MS_MAX } from '../list/cluster-clock.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PushPull } from '../dissemination/push-pull.ts';

export class FalseClockDetector {
  readonly #view: MembershipView;
  readonly #pushPull: PushPull;
  /** Nodes that reported a time far before a generation in the member list. */
  #reporters: Set<Peer> | undefined;
  /** IP addresses of the machines that reported a time far after the cluster time. */
  readonly #machinesAhead = new BoundedMap<string, true>(MACHINES_MAX);

  constructor(view: MembershipView, pushPull: PushPull) {
    this.#view = view;
    this.#pushPull = pushPull;
  }

  /** Takes the time of another node. Returns true if this node must rejoin. */
  handleTime(env: MembershipEnv, from: Peer, wallMs: number): boolean {
    if (wallMs > this.#view.clusterClock.clusterTimeMs(env) + AHEAD_MS_MAX)
      return this.#handleLaterTime(from);
    if (wallMs === 0 || this.#reporters?.has(from) === true) return false;
    const { roster } = this.#view;
    const newest = this.#newestGeneration();
    if (newest <= wallMs + AHEAD_MS_MAX) return false;
    const isOwnClockAhead = newest <= env.wallMs + AHEAD_MS_MAX;
    if (isOwnClockAhead && !roster.isLivePeer(from)) return false;
    const reporters = (this.#reporters ??= new Set()).add(from);
    // Otherwise one machine with a wrong clock would gain a vote with each restart.
    for (const peer of reporters) {
      if (isOwnClockAhead && !roster.isLivePeer(peer)) reporters.delete(peer);
    }
    const others = [...roster.slots()].filter(
      (slot) => roster.isLive(slot) && !reporters.has(roster.info(slot)!.peer),
    );
    // The own clock decides a tie.
    if (reporters.size < others.length + (isOwnClockAhead ? 1 : 0)) {
      // A member reports its time if it rejects a generation in a push-pull.
      for (let i = 0; i < REQUESTS; i++) this.#pushPull.sendRequestToRandomMember(env);
      return false;
    }
    coverageMark('misled');
    this.#reporters = undefined;
    return true;
  }

  /** Follows most other live members, if they and strangers outnumber the rest with this node. */
  #handleLaterTime(from: Peer): boolean {
    const { book, roster, self } = this.#view;
    const ahead = this.#machinesAhead;
    ahead.setNewest(ipOf(book.addressOf(from)), true);
    const rest = [...this.#view.liveMembers()].filter(
      ({ name, peer }) => name === self.name || !ahead.has(ipOf(book.addressOf(peer))),
    ).length;
    if (ahead.size <= rest || 2 * rest > roster.live) return false;
    coverageMark('misled');
    ahead.clear();
    return true;
  }

  #newestGeneration(): number {
    const { roster, self } = this.#view;
    let newest = self.info.generation;
    for (const slot of roster.slots()) newest = Math.max(newest, roster.info(slot)!.generation);
    return newest;
  }
}

/** Push-pulls after each new reporter. At least half of the members have not reported yet. */
const REQUESTS = 3;
/** A wrong time holds only in a small group that was cut off. */
const MACHINES_MAX = 64;
