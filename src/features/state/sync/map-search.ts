/**
 * A map that may exist elsewhere isn't read as empty.
 *
 * If the first sync ends while a listed address is silent, or copies from a member in that state,
 * the node works, but its map is *unsettled*. That ends in one of two ways:
 *
 * - It copies the member list and the entries of a member that has said that its map is settled.
 * - Nobody can have one: every listed process has answered or is gone, and every member has said
 *   that it has none. The operator's `startAloneAfterMs` replaces the first condition.
 *
 * A node leaves the second decision to the member that it copied from, which may know more seeds.
 */
import { coverageMark, type Peer } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { LISTEN_MS } from '../../../membership/list/missing-process.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { MemberInfo } from '../../../membership/members/member-info.ts';
import { hasSettledMap } from '../../../membership/wire/announcement.ts';
import type { StateEnv } from '../wire/env.ts';
import type { SyncAttempts } from './sync-attempts.ts';

/** Why the map can't be read. */
export interface MapDoubt {
  /** What must answer first, for people. Empty if the map is on its way. */
  readonly unanswered: readonly string[];
}

export class MapSearch {
  readonly #view: FeatureView;
  readonly #attempts: SyncAttempts;
  /** The member from which the first sync has copied. */
  readonly #source: MemberInfo | undefined;
  /** Reading all members at each tick would make the cost of waiting grow with the cluster. */
  #holdersCache: { readonly version: number; readonly peers: readonly Peer[] } | undefined;
  /** Time for which nothing has been unanswered. */
  #clearMs = 0;
  /** Ticks at which something was unanswered. The first only asks whether that matters. */
  #blockedTicks = 0;

  constructor(view: FeatureView, attempts: SyncAttempts, source: Peer | undefined) {
    this.#view = view;
    this.#attempts = attempts;
    attempts.reset();
    this.#source = source === undefined ? undefined : view.infoOf(source);
  }

  get doubt(): MapDoubt {
    if (this.#holders.length > 0) return { unanswered: [] };
    const [unanswered, source] = [this.#view.candidates?.unanswered ?? [], this.#liveSource];
    const isOwn = unanswered.length > 0 || source === undefined;
    return { unanswered: isOwn ? unanswered : [`a seed of ${source}`] };
  }

  /** True if a sync that has just ended with this member was a copy of a settled map. */
  isCopyOf(peer: Peer): boolean {
    return this.#holders.includes(peer) && this.#attempts.isCopying;
  }

  /** Returns true once no settled map can exist. `tickMs` is 0 unless the timer has fired. */
  advance(env: StateEnv, tickMs: number): boolean {
    const silent = this.#attempts.handleTick(tickMs);
    const holders = this.#holders;
    const partners = holders.length > 1 ? holders.filter((peer) => peer !== silent) : holders;
    this.#attempts.send(env, partners.length > 0 ? this.#attempts.planFor(partners) : WAITING);
    return partners.length === 0 && tickMs > 0 && this.#isNew(env, tickMs);
  }

  #isNew(env: StateEnv, tickMs: number): boolean {
    const view = this.#view;
    const isOverridden = view.candidates?.isOverridden(env.now) === true;
    const decides = this.#liveSource === undefined;
    if (!isOverridden && (!decides || this.doubt.unanswered.length > 0)) {
      if (decides) view.dialSilentSeeds(env);
      if (++this.#blockedTicks === 1) this.#askOldest(env);
      if (this.#blockedTicks === 2) env.emit({ type: 'map-doubted' });
      this.#clearMs = 0;
      return false;
    }
    this.#clearMs += tickMs;
    const unsure = this.#others.filter((peer) => view.phases.of(peer)?.isUnsettled !== true);
    for (const peer of this.#sample(env, unsure)) view.sendPhase(env, peer, 'ask');
    // The network may have just healed, so members that no source lists need time to dial.
    const isNew = unsure.length === 0 && (isOverridden || this.#clearMs >= LISTEN_MS);
    if (isNew) coverageMark('map-founded-late');
    return isNew;
  }

  /** The oldest members are the most likely to have outlasted the seeds. */
  #askOldest(env: StateEnv): void {
    const view = this.#view;
    const generationOf = (peer: Peer): number => view.infoOf(peer)!.generation;
    const unknown = this.#others.filter((peer) => view.phases.of(peer) === undefined);
    for (const peer of unknown.sort((a, b) => generationOf(a) - generationOf(b)).slice(0, OLDEST))
      view.sendPhase(env, peer, 'ask');
  }

  /** The members that have said that their map is settled. */
  get #holders(): readonly Peer[] {
    const { phases, roster } = this.#view;
    const version = phases.version + roster.version;
    if (this.#holdersCache?.version !== version) {
      const peers = this.#others.filter((peer) => hasSettledMap(phases.of(peer)));
      this.#holdersCache = { version, peers };
    }
    return this.#holdersCache.peers;
  }

  get #liveSource(): string | undefined {
    const { roster } = this.#view;
    if (this.#source === undefined || isGuest(this.#source)) return undefined;
    const slot = roster.slot(this.#source.name);
    const isLive = roster.isLive(slot) && roster.info(slot)!.nodeId === this.#source.nodeId;
    return isLive ? this.#source.name : undefined;
  }

  /** Without guests, which may have outlived their own source. */
  get #others(): Peer[] {
    return [...this.#view.liveMembers()]
      .filter((info) => info.name !== this.#view.self.name && !isGuest(info))
      .map(({ peer }) => peer);
  }

  #sample({ random }: StateEnv, peers: readonly Peer[]): readonly Peer[] {
    if (peers.length <= ASKED_MAX) return peers;
    const first = random.below(peers.length);
    return [...peers, ...peers].slice(first, first + ASKED_MAX);
  }
}

const WAITING = { type: 'waiting' } as const;
/** Enough for one reply to arrive despite loss. */
const OLDEST = 4;
/** Members asked in one tick. */
const ASKED_MAX = 64;
