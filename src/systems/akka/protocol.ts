import { ANYONE, NOBODY } from '../../core/index.ts';
import type {
  Address,
  Book,
  Env,
  LogRecord,
  MemberView,
  NodeId,
  Peer,
  Protocol,
  SendFailure,
  Design,
} from '../../core/index.ts';
import { ListedMembers } from '../listed-members.ts';
import { loadSavedNode, saveAddress, saveStart, type SavedNode } from '../saved-node.ts';
import { stopAfterLeaving } from '../member-event.ts';
import { compareClocks } from '../vector-clock.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import {
  changed,
  EMPTY_STATE,
  hasConverged,
  merge,
  seenBy,
  unreachableIn,
} from './cluster-state.ts';
import type { AkkaConfig } from './config.ts';
import { FailureDetector } from './failure-detector.ts';
import { leaderActions, leaderOf, nextLeaders } from './leader.ts';
import { memberEvents, viewOf } from './member-events.ts';
import type { AkkaEvent, AkkaMember, AkkaMessage, AkkaStatus, ClusterState } from './messages.ts';
import { SplitBrainResolver } from './split-brain-resolver.ts';
import { akkaCodec } from './codec.ts';

export type AkkaEnv = Env<AkkaMessage, AkkaEvent>;

const Timer = { Tick: 0, Gossip: 1 } as const;

/** Akka and Pekko cluster membership. See the README for details and omissions. */
export class AkkaProtocol extends ListedMembers implements Protocol<AkkaMessage, AkkaEvent> {
  readonly #config: AkkaConfig;
  readonly #book: Book;
  readonly #saved: SavedNode;
  #self: Peer = NOBODY;
  #start = 0;
  #seeds: readonly Address[] = [];
  /** Empty until a cluster has accepted this node. */
  #state = EMPTY_STATE;
  readonly #detector: FailureDetector;
  readonly #resolver: SplitBrainResolver;
  /** Removed members and when, so that older states do not bring them back. */
  readonly #tombstones = new Map<NodeId, number>();
  /** Members that have stopped after leaving. */
  readonly #exited = new Set<Peer>();
  #rounds = 0;
  #joinTries = 0;
  /** Time of the last convergence. */
  #convergedMs = 0;
  /** Time of the last round with additional gossip. */
  #lastExtraMs = -Infinity;

  constructor(config: AkkaConfig, book: Book, saved: Iterable<LogRecord>) {
    super();
    this.#config = config;
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    this.#detector = new FailureDetector(config, book);
    this.#resolver = new SplitBrainResolver(config.stableAfterMs);
  }

  start(env: AkkaEnv): void {
    this.#self = env.self;
    this.#start = saveStart(this.#saved, env);
    const { seeds } = this.#config;
    const own = this.#book.addressOf(env.self);
    const known = seeds.length > 0 ? seeds : [...this.#saved.addresses];
    this.#seeds = known.filter((seed) => seed !== own);
    this.#tryToJoin(env);
    env.after(env.random.float() * this.#config.intervalMs, Timer.Tick);
  }

  receive(env: AkkaEnv, from: Peer, message: AkkaMessage): void {
    switch (message.type) {
      case 'heartbeat':
        // A node that was removed gets no answer, so that it stops.
        if (this.#state.members.has(from)) env.sendReliably(from, { type: 'heartbeat-reply' }, 0);
        return;
      case 'heartbeat-reply':
        return this.#detector.handleReply(from, env.now);
      case 'init-join':
        if (this.#isMember) env.sendReliably(from, { type: 'init-join-ack' }, 0);
        return;
      case 'init-join-ack': {
        const { name } = this.#config;
        if (!this.#isMember) env.sendReliably(from, { type: 'join', name, start: this.#start }, 0);
        return;
      }
      case 'join':
        return this.#handleJoin(env, { ...message, peer: from, status: 'joining' });
      case 'welcome':
        if (!this.#isMember && message.state.members.has(this.#self))
          this.#setState(env, seenBy(message.state, this.#self));
        return;
      case 'gossip':
        return this.#handleGossip(env, from, message.state);
      case 'status':
        return this.#handleStatus(env, from, message);
      case 'exiting-confirmed':
        this.#exited.add(from);
        return;
    }
  }

  wake(env: AkkaEnv, timer: number): void {
    if (timer === Timer.Gossip) {
      this.#sendGossip(env);
      return;
    }
    this.#rounds++;
    if (this.#isMember) {
      this.#sendHeartbeats(env);
      this.#sendGossip(env);
      this.#lead(env);
      this.#resolveSplit(env);
    } else if (this.#rounds % JOIN_TICKS === 0) this.#tryToJoin(env);
    env.after(this.#config.intervalMs, Timer.Tick);
  }

  /** Akka detects failures only through heartbeats. */
  unreachable(_env: AkkaEnv, _peer: Peer, _token: number, _why: SendFailure): void {}

  /** The leader lets this node exit as soon as all members know of it. */
  leave(env: AkkaEnv): void {
    if (this.#isMember) this.#setStatus(env, this.#self, 'leaving');
    else stopAfterLeaving(env);
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: AkkaEnv, members: Iterable<AkkaMember>): void {
    const up = [...members].map((member): AkkaMember => ({ ...member, status: 'up' }));
    for (const { peer } of up) if (peer !== this.#self) env.keep(peer);
    const known = new Map(up.map((member) => [member.peer, member]));
    const clock = new Map([[up[0]!.peer, 1]]);
    this.#state = { members: known, seen: new Set(known.keys()), clock, observations: new Map() };
  }

  /** State of the cluster as this node knows it. */
  get state(): ClusterState {
    return this.#state;
  }

  get ownMember(): AkkaMember {
    const { name } = this.#config;
    const own = this.#state.members.get(this.#self);
    return own ?? { peer: this.#self, name, start: this.#start, status: 'joining' };
  }

  get rounds(): number {
    return this.#rounds;
  }

  /** Only the latest instance of each node. */
  members(): Iterable<MemberView> {
    const unreachable = unreachableIn(this.#state);
    const views = new Map([[this.#config.name, viewOf(this.ownMember, false)]]);
    for (const member of this.#state.members.values()) {
      const known = views.get(member.name);
      if (known === undefined || member.start > known.start)
        views.set(member.name, viewOf(member, unreachable.has(member.peer)));
    }
    return views.values();
  }

  get #isMember(): boolean {
    return this.#state.members.has(this.#self);
  }

  // Joining.

  /** A node without seeds, or the lowest one that gets no answer, starts a cluster. */
  #tryToJoin(env: AkkaEnv): void {
    this.#joinTries++;
    for (const seed of this.#seeds)
      env.sendReliably(this.#book.peer(seed, ANYONE), { type: 'init-join' }, 0);
    const isFirst = this.#config.seeds.length === 0;
    if (this.#seeds.length > 0 && !(isFirst && this.#joinTries > 2)) return;
    const own: AkkaMember = { ...this.ownMember, status: 'up' };
    const members = new Map([[own.peer, own]]);
    this.#setState(env, changed(EMPTY_STATE, own.peer, { members }));
  }

  /** An earlier instance at this address must be removed first. The node tries again. */
  #handleJoin(env: AkkaEnv, member: AkkaMember): void {
    if (!this.#isMember || this.#isRemoved(member.peer)) return;
    const { members } = this.#state;
    const address = this.#book.addressOf(member.peer);
    for (const { peer, status } of members.values()) {
      if (peer === member.peer || this.#book.addressOf(peer) !== address) continue;
      if (status === 'down') return;
      this.#setStatus(env, peer, 'down');
      this.#detector.handleRestart(peer);
      this.#noteUnreachable(env);
      return;
    }
    if (!members.has(member.peer)) {
      const known = new Map(members).set(member.peer, member);
      this.#setState(env, changed(this.#state, this.#self, { members: known }));
    }
    env.sendReliably(member.peer, { type: 'welcome', state: this.#state }, 0);
  }

  // Gossip.

  /** A random member that has not seen this version, or any other. */
  #sendGossip(env: AkkaEnv): void {
    const { members, seen } = this.#state;
    const unreachable = this.#monitoredUnreachable;
    const others = [...members.keys()].filter(
      (peer) => peer !== this.#self && !unreachable.has(peer),
    );
    const behind = others.filter((peer) => !seen.has(peer));
    const targets = behind.length > 0 ? behind : others;
    const to = targets[env.random.below(Math.max(1, targets.length))];
    if (to === undefined) return;
    if (seen.has(to)) this.#sendStatus(env, to);
    else env.sendReliably(to, { type: 'gossip', state: this.#state }, 0);
    const isSpreading =
      seen.size < members.size / 2 || [...members.values()].some(({ status }) => status === 'down');
    if (env.now - this.#lastExtraMs < this.#config.intervalMs / 2 || !isSpreading) return;
    this.#lastExtraMs = env.now;
    for (const share of [1 / 3, 2 / 3]) env.after(share * this.#config.intervalMs, Timer.Gossip);
  }

  #sendStatus(env: AkkaEnv, to: Peer): void {
    const { clock, seen } = this.#state;
    env.sendReliably(to, { type: 'status', clock, seen: seen.size }, 0);
  }

  #handleStatus(env: AkkaEnv, from: Peer, status: AkkaMessage & { type: 'status' }): void {
    if (!this.#acceptsGossipOf(from)) return;
    const order = compareClocks(this.#state.clock, status.clock);
    if (order === 'same' && status.seen === this.#state.seen.size) return;
    if (order === 'before') this.#sendStatus(env, from);
    else env.sendReliably(from, { type: 'gossip', state: this.#state }, 0);
  }

  #handleGossip(env: AkkaEnv, from: Peer, received: ClusterState): void {
    if (!this.#acceptsGossipOf(from) || !received.members.has(this.#self)) return;
    const own = this.#state;
    const order = compareClocks(own.clock, received.clock);
    let next = received;
    if (order === 'same') next = { ...own, seen: new Set([...own.seen, ...received.seen]) };
    else if (order === 'after') next = own;
    else if (order === 'concurrent') next = merge(own, received, (peer) => this.#isRemoved(peer));
    this.#setState(env, seenBy(next, this.#self));
    // The sender may lack this version, or not know that this node has seen it.
    const isKnown = order === 'after' ? own.seen.has(from) : received.seen.has(this.#self);
    if (!isKnown || order === 'concurrent')
      env.sendReliably(from, { type: 'gossip', state: this.#state }, 0);
  }

  #acceptsGossipOf(from: Peer): boolean {
    return this.#state.members.has(from) && !this.#monitoredUnreachable.has(from);
  }

  get #monitoredUnreachable(): ReadonlySet<Peer> {
    return this.#state.observations.get(this.#self)?.unreachable ?? NONE;
  }

  // Changes of the state.

  #setStatus(env: AkkaEnv, peer: Peer, status: AkkaStatus): void {
    const member = this.#state.members.get(peer);
    if (member === undefined) return;
    const members = new Map(this.#state.members).set(peer, { ...member, status });
    this.#setState(env, changed(this.#state, this.#self, { members }));
  }

  #isRemoved(peer: Peer): boolean {
    return this.#tombstones.has(this.#book.nodeIdOf(peer));
  }

  /** Takes over a new state and reports what has changed. */
  #setState(env: AkkaEnv, next: ClusterState): void {
    const before = this.#state;
    this.#state = next;
    if (before.members === next.members && before.observations === next.observations) return;
    const [was, is] = [unreachableIn(before), unreachableIn(next)];
    if (was.size !== is.size || [...is].some((peer) => !was.has(peer)))
      this.#resolver.handleChange(env.now, is.size);
    for (const peer of next.members.keys()) {
      if (peer === this.#self || before.members.has(peer)) continue;
      env.keep(peer);
      saveAddress(this.#saved, env, this.#book.addressOf(peer));
    }
    for (const event of memberEvents(before, next, this.#self)) env.emit(event);
    for (const peer of before.members.keys()) {
      if (peer === this.#self || next.members.has(peer)) continue;
      this.#bury(peer, env.now);
      env.forget(peer);
    }
    if (next.members.get(this.#self)?.status === 'down') env.stop('downed');
  }

  #bury(peer: Peer, now: number): void {
    this.#exited.delete(peer);
    this.#tombstones.set(this.#book.nodeIdOf(peer), now);
    for (const [nodeId, atMs] of this.#tombstones)
      if (now - atMs > TOMBSTONE_MS) this.#tombstones.delete(nodeId);
  }

  // Failure detection and the leader.

  #sendHeartbeats(env: AkkaEnv): void {
    const { members } = this.#state;
    const unreachable = this.#monitoredUnreachable;
    for (const peer of this.#detector.receivers(members, this.#self, unreachable, env.now))
      env.sendReliably(peer, { type: 'heartbeat' }, 0);
    this.#noteUnreachable(env);
  }

  #noteUnreachable(env: AkkaEnv): void {
    const unreachable = this.#detector.unreachable(env.now);
    const before = this.#monitoredUnreachable;
    if (unreachable.size === before.size && [...unreachable].every((peer) => before.has(peer)))
      return;
    const version = (this.#state.observations.get(this.#self)?.version ?? 0) + 1;
    const observations = new Map(this.#state.observations).set(this.#self, {
      version,
      unreachable,
    });
    this.#setState(env, changed(this.#state, this.#self, { observations }));
  }

  /** The actions of the leader, if all members agree. */
  #lead(env: AkkaEnv): void {
    const state = this.#state;
    const isAgreed = hasConverged(state);
    if (isAgreed) this.#convergedMs = env.now;
    const own = state.members.get(this.#self);
    if (own?.status === 'exiting' && isAgreed) {
      for (const leader of nextLeaders(state, this.#self, this.#book))
        env.sendReliably(leader, { type: 'exiting-confirmed' }, 0);
      stopAfterLeaving(env);
      return;
    }
    if (leaderOf(state, this.#self, this.#book) !== this.#self) return;
    const isLate = env.now - this.#convergedMs > WEAKLY_UP_AFTER_MS;
    const next = leaderActions(state, isAgreed, isLate, this.#exited);
    if (next !== state) this.#setState(env, changed(next, this.#self, {}));
  }

  /** If this node must stop too, its side is informed first. */
  #resolveSplit(env: AkkaEnv): void {
    if (leaderOf(this.#state, this.#self, this.#book) !== this.#self) return;
    const stopping = this.#resolver.decide(this.#state, this.#self, env.now, this.#book);
    if (stopping.length === 0) return;
    const members = new Map(this.#state.members);
    for (const member of stopping) members.set(member.peer, { ...member, status: 'down' });
    const next = changed(this.#state, this.#self, { members });
    if (next.members.get(this.#self)?.status === 'down') {
      for (const { peer } of stopping)
        if (peer !== this.#self) env.sendReliably(peer, { type: 'gossip', state: next }, 0);
    }
    this.#setState(env, next);
  }
}

const NONE: ReadonlySet<Peer> = new Set();
/** A node that is not accepted asks again every 5 s. */
const JOIN_TICKS = 5;
const WEAKLY_UP_AFTER_MS = 7000;
/** `prune-gossip-tombstones-after` */
const TOMBSTONE_MS = 86_400_000;

/** Akka and Pekko cluster membership. */
export const akka: Design<AkkaConfig, AkkaMessage, AkkaEvent, Book, AkkaProtocol> = {
  name: 'akka',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: akkaCodec,
  create: (config, book, saved = []) => new AkkaProtocol(config, book, saved),
};
