/**
 * The nodes that have just got their member list from this seed.
 *
 * Nodes that join together are missing from each other's lists. Once the joins pause, the seed
 * introduces the latest of them to each other. Its connections to them are still open, so this is
 * much cheaper than the push-pulls that it saves.
 */
import { BoundedMap, coverageMark } from '../../core/index.ts';
import type { Address, NodeId, Peer } from '../../core/index.ts';
import { sendEntries } from '../dissemination/list-pages.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MemberList } from '../list/member-list.ts';
import { maySlowDown } from '../contract/pace.ts';
import type { PushPullState } from '../wire/messages.ts';
import { Timer } from '../contract/timers.ts';

/** Has no `Peer`, because its route is not kept. */
interface Newcomer {
  readonly address: Address;
  readonly nodeId: NodeId;
  readonly servedAtMs: number;
  /** Its list may lack the nodes that were served from this time on. */
  lacksFromMs: number;
}

export class Newcomers {
  readonly #list: MemberList;
  /** Oldest first. */
  readonly #all = new BoundedMap<NodeId, Newcomer>(NEWCOMERS_MAX);
  #addedCount = 0;
  /** The value of `#progress` when the timer was set; undefined while there is no timer. */
  #progressAtTimer: number | undefined;

  constructor(list: MemberList) {
    this.#list = list;
  }

  add(env: MembershipEnv, peer: Peer): void {
    const { book } = this.#list;
    const [address, nodeId] = [book.addressOf(peer), book.nodeIdOf(peer)];
    const lacksFromMs = this.#unlistedFromMs(env.now);
    this.#all.setNewest(nodeId, { address, nodeId, servedAtMs: env.now, lacksFromMs });
    this.#addedCount++;
    if (this.#progressAtTimer === undefined && this.#recent(env.now).length >= CROWD_MIN)
      this.#setTimer(env);
  }

  /** Returns the nodes that most other members may not know yet, oldest first. */
  peers(now: number): Peer[] {
    return this.#recent(now).map((newcomer) => this.#peerOf(newcomer));
  }

  handleTimer(env: MembershipEnv): void {
    const { config, roster, streamSender } = this.#list;
    if (this.#progress !== this.#progressAtTimer) return this.#setTimer(env);
    this.#progressAtTimer = undefined;
    if (!maySlowDown(config, roster.live)) return;
    const listed = this.#recent(env.now).filter((newcomer) => this.#isListed(newcomer));
    const slots = listed.map((newcomer) => roster.slotOfPeer(this.#peerOf(newcomer)));
    for (const newcomer of listed) {
      const to = this.#peerOf(newcomer);
      const missing = slots.filter((_, i) => listed[i]!.servedAtMs >= newcomer.lacksFromMs);
      newcomer.lacksFromMs = Infinity; // Later joins are left to push-pull.
      if (missing.length <= 1 || streamSender.isSending(to, 'page')) continue;
      coverageMark('newcomers-introduced');
      sendEntries(env, this.#list, to, missing);
    }
  }

  /** Changes whenever a node gets the list, or announces itself. */
  get #progress(): number {
    return this.#addedCount + this.#list.roster.size;
  }

  #recent(now: number): Newcomer[] {
    const fromMs = now - recentMs(this.#list);
    return [...this.#all.values()].filter(({ servedAtMs }) => servedAtMs > fromMs);
  }

  #unlistedFromMs(now: number): number {
    return this.#recent(now).find((newcomer) => !this.#isListed(newcomer))?.servedAtMs ?? now;
  }

  #isListed(newcomer: Newcomer): boolean {
    return this.#list.isOtherMember(this.#peerOf(newcomer));
  }

  #peerOf({ address, nodeId }: Newcomer): Peer {
    return this.#list.book.peer(address, nodeId);
  }

  #setTimer(env: MembershipEnv): void {
    const { condition, config } = this.#list;
    this.#progressAtTimer = this.#progress;
    // When CPU time is short, there are gaps even between simultaneous joins.
    env.after(config.gossipIntervalMs * Math.min(3, condition.lagFactor), Timer.Newcomers);
  }
}

/** True if a page introduces a new node to the others. They get it too, so they need no gossip. */
export function isIntroduction(
  now: number,
  list: MemberList,
  from: Peer,
  { updates }: PushPullState,
): boolean {
  const { config, roster, self } = list;
  if (from !== self.greeter || !maySlowDown(config, roster.live + updates.length)) return false;
  const isNew = now - self.joined!.now < recentMs(list);
  return isNew && updates.every(({ status }) => status === 'alive');
}

function recentMs({ condition, config }: MemberList): number {
  return RECENT_INTERVALS * config.gossipIntervalMs * condition.lagFactor;
}

/** Gossip intervals in which a burst spreads the news of a member: 3 s by default. */
const RECENT_INTERVALS = 15;
/** Gossip copes with fewer joins in that time. */
const CROWD_MIN = 32;
/** Bounds the seed's work at any cluster size. Earlier nodes rely on push-pull alone. */
const NEWCOMERS_MAX = 192;
