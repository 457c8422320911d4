import { LocalHealth } from '../../membership/swim/local-health.ts';
import { TransmitQueue } from '../../membership/broadcasts/transmit-queue.ts';
import { ANYONE, NOBODY } from '../../core/index.ts';
import type {
  Address,
  Book,
  LogRecord,
  MemberView,
  Peer,
  Protocol,
  SendFailure,
  Design,
} from '../../core/index.ts';
import { equalBytes } from '../../core/bytes/bytes.ts';
import { randomSample } from '../random-sample.ts';
import { ListedMembers } from '../listed-members.ts';
import { loadSavedNode, saveAddress, saveStart, type SavedNode } from '../saved-node.ts';
import { stopAfterLeaving } from '../member-event.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import { updateBytes, serfCodec } from './codec.ts';
import type { SerfConfig } from './config.ts';
import { Timer, type SerfEnv } from './env.ts';
import {
  confirmationsNeeded,
  isLive,
  newMember,
  NO_ACCUSERS,
  pushedMember,
  pushPullMs,
  recordOf,
  suspicionMs,
  viewOf,
  type SerfMember,
} from './member-list.ts';
import type {
  MemberRecord,
  PushedMember,
  SerfEvent,
  SerfMessage,
  SerfState,
  SerfUpdate,
} from './messages.ts';
import { SwimProber, type ProbeContext } from './prober.ts';
import { UserMessages } from './user-messages.ts';

type UpdateOf<T extends SerfUpdate['type']> = Extract<SerfUpdate, { readonly type: T }>;

/** memberlist and Serf. See the README for details and omissions. */
export class SerfProtocol
  extends ListedMembers
  implements Protocol<SerfMessage, SerfEvent>, ProbeContext
{
  readonly config: SerfConfig;
  readonly health = new LocalHealth(HEALTH_MAX);
  /** Events and queries. */
  readonly messages: UserMessages;
  readonly #book: Book;
  readonly #bytesOf: (update: SerfUpdate) => number;
  readonly #saved: SavedNode;
  readonly #members = new Map<string, SerfMember>();
  /** By the name of the member, or by a number for everything else. */
  readonly #broadcasts = new TransmitQueue<SerfUpdate, string | number>();
  readonly #prober = new SwimProber(this);
  /** Next Lamport time of an intent. */
  #statusTime = 1;
  #nextKey = 0;
  #self: SerfMember;
  #rounds = 0;
  #stopAtMs = Infinity;

  /** @param bytesOf size of an update in the host's packets */
  constructor(
    config: SerfConfig,
    book: Book,
    saved: Iterable<LogRecord>,
    bytesOf: (update: SerfUpdate) => number = updateBytes,
  ) {
    super();
    this.#bytesOf = bytesOf;
    this.config = config;
    this.messages = new UserMessages(config.name, (update) => this.#broadcast(update));
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    this.#self = this.#newSelf(NOBODY, 0, 0);
  }

  start(env: SerfEnv): void {
    this.#self = this.#newSelf(env.self, saveStart(this.#saved, env), env.now);
    this.#members.set(this.#self.name, this.#self);
    this.#broadcastSelf();
    this.#join(env);
    const { gossipIntervalMs, probeIntervalMs, pushPullIntervalMs } = this.config;
    env.after(env.random.float() * gossipIntervalMs, Timer.Gossip);
    env.after(env.random.float() * probeIntervalMs, Timer.Probe);
    env.after(env.random.float() * pushPullIntervalMs, Timer.PushPull, FIRST);
    env.after(RECONNECT_MS, Timer.Reconnect);
  }

  receive(env: SerfEnv, from: Peer, message: SerfMessage): void {
    if ('updates' in message) for (const update of message.updates) this.#apply(env, update);
    switch (message.type) {
      case 'ping':
        if (message.name !== this.config.name) return;
        return env.send(from, { type: 'ack', seq: message.seq, updates: this.takeUpdates() });
      case 'stream-ping':
        if (message.name !== this.config.name) return;
        return env.sendReliably(from, { type: 'stream-ack', seq: message.seq }, 0);
      case 'ack':
      case 'stream-ack':
        return this.#prober.handleAck(env, message.seq);
      case 'nack':
        return this.#prober.handleNack(message.seq);
      case 'ping-request':
        return this.#prober.handlePingRequest(env, from, message);
      case 'push-pull':
        return this.#handlePushPull(env, from, message);
      case 'answer':
        return env.emit({ ...message, type: 'query-answer' });
      default:
    }
  }

  wake(env: SerfEnv, timer: number, arg: number): void {
    const { gossipIntervalMs, probeIntervalMs } = this.config;
    switch (timer) {
      case Timer.Gossip:
        if (env.now >= this.#stopAtMs) {
          stopAfterLeaving(env);
          return;
        }
        this.#rounds++;
        this.#endSuspicions(env);
        this.#sendGossip(env);
        return env.after(gossipIntervalMs, Timer.Gossip);
      case Timer.Probe:
        if (this.#prober.startPeriod(env, [...this.#members.values()])) this.#eraseDead(env);
        return env.after(probeIntervalMs * this.health.multiplier, Timer.Probe);
      case Timer.PingTimeout:
        return this.#prober.askHelpers(env, arg);
      case Timer.Nack:
        return this.#prober.sendNack(env, arg);
      case Timer.PushPull: {
        const [to] = arg === FIRST ? [] : this.pickMembers(env, 1);
        if (to !== undefined) this.#sendPushPull(env, to.peer, 'sync');
        return env.after(pushPullMs(this.config, this.#members.size), Timer.PushPull);
      }
      case Timer.Reconnect:
        this.#reconnect(env);
        return env.after(RECONNECT_MS, Timer.Reconnect);
      case Timer.Leave: {
        const { name, incarnation } = this.#self;
        return this.#broadcast({ type: 'dead', name, incarnation, from: name });
      }
      default:
    }
  }

  /** memberlist sends to addresses, not to specific instances. */
  unreachable(env: SerfEnv, peer: Peer, _token: number, why: SendFailure): void {
    if (why === 'gone') this.#prober.handleReplaced(env, peer, this.#book.anyoneAt(peer));
  }

  /** Broadcasts a leave intent, then declares this node dead, and stops. */
  leave(env: SerfEnv): void {
    if (this.#stopAtMs < Infinity) return;
    this.#stopAtMs = env.now + 2 * LEAVE_MS;
    this.#self.state = 'left';
    this.#broadcast({ type: 'leaving', time: this.#statusTime++, name: this.config.name });
    env.after(LEAVE_MS, Timer.Leave);
  }

  /** Announces new tags. */
  setMeta(meta: Uint8Array): void {
    this.#self.meta = meta;
    this.#self.incarnation++;
    this.#broadcastSelf();
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: SerfEnv, members: Iterable<PushedMember>): void {
    for (const member of members)
      if (!this.#members.has(member.name) && env.keep(member.peer))
        this.#members.set(member.name, newMember({ ...member, incarnation: 1 }, env.now));
    this.#announceJoin(); // Otherwise the first push-pull would.
    this.#broadcasts.clear();
  }

  get ownMember(): PushedMember {
    return this.#self;
  }

  get rounds(): number {
    return this.#rounds;
  }

  *members(): Iterable<MemberView> {
    for (const member of this.#members.values()) yield viewOf(member);
  }

  /** Members with their tags. */
  get records(): readonly PushedMember[] {
    return [...this.#members.values()];
  }

  record(name: string): PushedMember | undefined {
    return this.#members.get(name);
  }

  // For the prober.

  /** Random live members other than this node. */
  pickMembers(env: SerfEnv, count: number, excluded?: SerfMember): SerfMember[] {
    const others = [...this.#members.values()].filter(
      (member) => member !== this.#self && member !== excluded && isLive(member),
    );
    return randomSample(others, count, env.random);
  }

  takeUpdates(times = 1): readonly SerfUpdate[] {
    const digits = transmitDigits(this.#members.size);
    const bytes = this.#broadcasts.roomFor(PACKET_BYTES);
    return this.#broadcasts.take(bytes, times, this.config.retransmitMult * digits);
  }

  suspect(env: SerfEnv, member: SerfMember): void {
    const { name, incarnation } = member;
    this.#apply(env, { type: 'suspect', name, incarnation, from: this.config.name });
  }

  accusationOf({ name, incarnation, state }: SerfMember): readonly SerfUpdate[] {
    if (state !== 'suspect') return [];
    return [{ type: 'suspect', name, incarnation, from: this.config.name }];
  }

  // Gossip.

  #broadcast(update: SerfUpdate): void {
    const key = 'incarnation' in update ? update.name : this.#nextKey++;
    this.#broadcasts.push(key, update, this.#bytesOf(update));
  }

  #broadcastSelf(): void {
    this.#broadcast({ type: 'alive', ...recordOf(this.#self) });
  }

  #sendGossip(env: SerfEnv): void {
    if (this.#broadcasts.size === 0) return;
    // Also to those that have just died, because perhaps they have not.
    const others = [...this.#members.values()].filter(
      (member) =>
        member !== this.#self &&
        (isLive(member) ||
          (member.state === 'dead' && env.now - member.changedMs < GOSSIP_TO_DEAD_MS)),
    );
    const members = randomSample(others, this.config.gossipNodes, env.random);
    if (members.length === 0) return;
    const message = { type: 'gossip', updates: this.takeUpdates(members.length) } as const;
    for (const { peer } of members) env.send(peer, message);
  }

  #sendPushPull(env: SerfEnv, to: Peer, step: 'join' | 'sync' | 'reply'): void {
    const members = [...this.#members.values()].filter(({ isErased }) => !isErased);
    const clocks = { status: this.#statusTime, ...this.messages.clocks };
    const lists = { members: members.map(pushedMember), events: this.messages.recentEvents };
    env.sendReliably(to, { type: 'push-pull', step, clocks, ...lists }, 0);
  }

  #handlePushPull(
    env: SerfEnv,
    from: Peer,
    { clocks, events, members, step }: Extract<SerfMessage, { type: 'push-pull' }>,
  ): void {
    if (step !== 'reply') this.#sendPushPull(env, from, 'reply');
    this.#statusTime = Math.max(this.#statusTime, clocks.status);
    this.messages.witness(clocks);
    const isNew = this.#members.size === 1;
    for (const member of members) this.#merge(env, member);
    if (isNew) this.messages.skip(events);
    for (const event of events) this.messages.apply(env, event);
    if (step === 'reply' && this.#self.statusTime === 0) this.#announceJoin();
  }

  #announceJoin(): void {
    this.#self.statusTime = this.#statusTime++;
    const { name, statusTime: time } = this.#self;
    this.#broadcast({ type: 'joining', time, name });
  }

  #join(env: SerfEnv): void {
    const own = this.#book.addressOf(env.self);
    const known: readonly Address[] = [...this.config.seeds, ...this.#saved.addresses];
    for (const address of new Set(known))
      if (address !== own) this.#sendPushPull(env, this.#book.peer(address, ANYONE), 'join');
  }

  /** Serf asks dead members now and then if they are back. So separated parts merge again. */
  #reconnect(env: SerfEnv): void {
    const members = [...this.#members.values()];
    const dead = members.filter(({ state }) => state === 'dead');
    const live = members.filter(isLive).length;
    if (live === 1) this.#join(env);
    if (env.random.float() >= dead.length / live) return;
    const { peer } = dead[env.random.below(dead.length)]!;
    this.#sendPushPull(env, this.#book.anyoneAt(peer), 'join');
  }

  // Updates.

  /** A death that others report is only a suspicion here, so that the member can refute it. */
  #merge(env: SerfEnv, { state, ...record }: PushedMember): void {
    const { name, incarnation } = record;
    if (state === 'alive') this.#apply(env, { type: 'alive', ...record });
    else if (state === 'left') this.#apply(env, { type: 'dead', name, incarnation, from: name });
    else this.#apply(env, { type: 'suspect', name, incarnation, from: this.config.name });
  }

  #apply(env: SerfEnv, update: SerfUpdate): void {
    switch (update.type) {
      case 'alive':
        return this.#handleAlive(env, update);
      case 'suspect':
      case 'dead':
        return this.#handleAccusation(env, update);
      case 'joining':
      case 'leaving':
        return this.#handleIntent(env, update);
      case 'event':
      case 'query':
        return this.messages.apply(env, update);
    }
  }

  #handleAlive(env: SerfEnv, update: UpdateOf<'alive'>): void {
    const { name, peer, start, incarnation, meta } = update;
    if (name === this.config.name) return this.#handleAliveSelf(env, update);
    let member = this.#members.get(name);
    const before = member?.state;
    if (member === undefined) {
      if (!env.keep(peer)) return;
      member = newMember(update, env.now);
      this.#members.set(name, member);
      saveAddress(this.#saved, env, this.#book.addressOf(peer));
    } else {
      if (!member.isErased && incarnation <= member.incarnation) return;
      if (peer !== member.peer) {
        if (!this.#canMove(env, member, peer) || !env.keep(peer)) return;
        env.forget(member.peer);
      }
    }
    const isNewInstance = start > member.start;
    const hasOtherMeta = before !== undefined && !equalBytes(meta, member.meta);
    Object.assign(member, { peer, start, incarnation, meta, isErased: false });
    this.#setState(env, member, 'alive');
    this.#broadcast(update);
    const type = joinEventFor(before, isNewInstance);
    if (type !== undefined) env.emit({ type, member: viewOf(member) });
    if (hasOtherMeta) env.emit({ type: 'member-updated', name });
  }

  /** An update of an earlier instance of this node, or of another node with its name. */
  #handleAliveSelf(env: SerfEnv, { peer, incarnation, meta }: UpdateOf<'alive'>): void {
    const own = this.#self;
    const address = this.#book.addressOf(peer);
    if (address !== this.#book.addressOf(env.self)) {
      env.emit({ type: 'name-conflict', address });
    } else if (incarnation >= own.incarnation) {
      const isOwn = peer === env.self && incarnation === own.incarnation;
      if (!isOwn || !equalBytes(meta, own.meta)) this.#refute(env, incarnation);
    }
  }

  /** A name keeps its address, unless the member has left, or is dead for long enough. */
  #canMove(env: SerfEnv, { peer, state, changedMs, isErased }: SerfMember, to: Peer): boolean {
    if (isErased || state === 'left') return true;
    if (this.#book.addressOf(peer) === this.#book.addressOf(to)) return true;
    const { deadNodeReclaimMs } = this.config;
    return state === 'dead' && deadNodeReclaimMs > 0 && env.now - changedMs >= deadNodeReclaimMs;
  }

  #handleAccusation(env: SerfEnv, update: UpdateOf<'suspect' | 'dead'>): void {
    const { name, incarnation, type } = update;
    const member = this.#members.get(name);
    if (member === undefined || incarnation < member.incarnation || !isLive(member)) return;
    if (member === this.#self) this.#refute(env, incarnation);
    else if (type === 'suspect') this.#handleSuspect(env, member, update);
    else this.#handleDead(env, member, update);
  }

  #handleSuspect(
    env: SerfEnv,
    member: SerfMember,
    { name, incarnation, from }: UpdateOf<'suspect' | 'dead'>,
  ): void {
    if (member.accusers.has(from)) return;
    const isFirst = member.state === 'alive';
    const needed = confirmationsNeeded(this.config, this.#members.size);
    if (!isFirst && member.accusers.size > needed) return;
    member.accusers = new Set(member.accusers).add(from);
    member.incarnation = incarnation;
    this.#broadcast({ type: 'suspect', name, incarnation, from });
    if (!isFirst) return;
    this.#setState(env, member, 'suspect');
    const own = from === this.config.name;
    env.emit({ type: 'member-suspected', member: viewOf(member), own });
  }

  #handleDead(env: SerfEnv, member: SerfMember, update: UpdateOf<'suspect' | 'dead'>): void {
    const { name, incarnation, from } = update;
    member.incarnation = incarnation;
    const hasLeft = from === name || member.isLeaving;
    this.#setState(env, member, hasLeft ? 'left' : 'dead');
    this.#broadcast(update);
    const own = from === this.config.name;
    if (hasLeft) env.emit({ type: 'member-left', member: viewOf(member) });
    else env.emit({ type: 'member-failed', member: viewOf(member), own });
  }

  #handleIntent(env: SerfEnv, intent: UpdateOf<'joining' | 'leaving'>): void {
    const { name, time, type } = intent;
    this.#statusTime = Math.max(this.#statusTime, time + 1);
    const member = this.#members.get(name);
    if (member === undefined || time <= member.statusTime) return;
    if (member === this.#self) {
      // The intent of an earlier instance.
      if (type === 'leaving' && member.state === 'alive') this.#announceJoin();
      return;
    }
    member.statusTime = time;
    member.isLeaving = type === 'leaving';
    this.#broadcast(intent);
    if (!member.isLeaving || member.state !== 'dead') return;
    this.#setState(env, member, 'left');
    env.emit({ type: 'member-left', member: viewOf(member) });
  }

  #refute(env: SerfEnv, incarnation: number): void {
    if (this.#self.state === 'left') return;
    this.#self.incarnation = Math.max(this.#self.incarnation, incarnation) + 1;
    this.#self.peer = env.self;
    this.health.applyDelta(1);
    this.#broadcastSelf();
  }

  #setState(env: SerfEnv, member: SerfMember, state: SerfState): void {
    if (member.state !== state) member.changedMs = env.now;
    member.state = state;
    if (state !== 'suspect') member.accusers = NO_ACCUSERS;
  }

  /** memberlist removes dead members when it has probed all. Serf lists them for a day. */
  #eraseDead(env: SerfEnv): void {
    for (const member of this.#members.values()) {
      const deadMs = isLive(member) || member === this.#self ? 0 : env.now - member.changedMs;
      if (deadMs >= GOSSIP_TO_DEAD_MS) member.isErased = true;
      if (deadMs < REAP_MS) continue;
      this.#members.delete(member.name);
      env.forget(member.peer);
    }
  }

  #endSuspicions(env: SerfEnv): void {
    const size = this.#members.size;
    for (const member of this.#members.values()) {
      const { name, incarnation, state, changedMs, accusers } = member;
      if (state !== 'suspect') continue;
      const endMs = changedMs + suspicionMs(this.config, size, accusers.size);
      if (env.now >= endMs)
        this.#handleDead(env, member, { type: 'dead', name, incarnation, from: this.config.name });
    }
  }

  #newSelf(peer: Peer, start: number, now: number): SerfMember {
    const { name, meta } = this.config;
    const record: MemberRecord = { name, peer, start, incarnation: 1, meta };
    return newMember(record, now);
  }
}

function joinEventFor(
  before: SerfState | undefined,
  isNewInstance: boolean,
): 'member-joined' | 'member-rejoined' | 'member-refuted' | undefined {
  if (before === undefined) return 'member-joined';
  if (isNewInstance || before === 'dead' || before === 'left') return 'member-rejoined';
  return before === 'suspect' ? 'member-refuted' : undefined;
}

/** ⌈log10(size + 1)⌉ */
function transmitDigits(size: number): number {
  return String(size).length;
}

const HEALTH_MAX = 7;
/** The first push-pull comes a whole interval after a random delay. */
const FIRST = 1;
const PACKET_BYTES = 1300;
const RECONNECT_MS = 30_000;
const GOSSIP_TO_DEAD_MS = 30_000;
const REAP_MS = 86_400_000;
/** Time for a broadcast. Serf waits as long after it. */
const LEAVE_MS = 1000;

/** memberlist and Serf, which Consul, Nomad and Alertmanager use. */
export const serf: Design<SerfConfig, SerfMessage, SerfEvent, Book, SerfProtocol> = {
  name: 'serf',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: serfCodec,
  create: (config, book, saved = []) => new SerfProtocol(config, book, saved),
};
