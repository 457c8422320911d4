import { ANYONE, NOBODY } from '../../core/index.ts';
import type {
  Book,
  Env,
  LogRecord,
  MemberView,
  Peer,
  Protocol,
  SendFailure,
  Status,
  Design,
} from '../../core/index.ts';
import { randomSample } from '../random-sample.ts';
import { ListedMembers } from '../listed-members.ts';
import { loadSavedNode, saveAddress, saveStart, type SavedNode } from '../saved-node.ts';
import { stopAfterLeaving } from '../member-event.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import type { FabricConfig } from './config.ts';
import { LeaderElection } from './leader-election.ts';
import type {
  AliveMessage,
  FabricEvent,
  FabricMessage,
  LedgerBlock,
  PushedItem,
} from './messages.ts';
import { fabricCodec } from './codec.ts';

export type FabricEnv = Env<FabricMessage, FabricEvent>;

const Timer = { Alive: 0, Push: 1, Check: 2, Pull: 3, Election: 4 } as const;

interface KnownPeer {
  alive: AliveMessage;
  status: Extract<Status, 'alive' | 'dead' | 'left'>;
  heardMs: number;
}

/** Hyperledger Fabric's gossip protocol. See the README for details and omissions. */
export class FabricProtocol extends ListedMembers implements Protocol<FabricMessage, FabricEvent> {
  readonly #config: FabricConfig;
  readonly #book: Book;
  readonly #saved: SavedNode;
  readonly #peers = new Map<string, KnownPeer>();
  /** New messages to push, with the peer that each came from. */
  #pushes: { readonly item: PushedItem; readonly from: Peer }[] = [];
  readonly #blocks = new Map<number, LedgerBlock>();
  #height = 0;
  #own: AliveMessage;
  #election: LeaderElection | undefined;
  #rounds = 0;
  #checkedMs = Infinity;
  #checks = 0;
  #hasLeft = false;

  constructor(config: FabricConfig, book: Book, saved: Iterable<LogRecord>) {
    super();
    this.#config = config;
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    const { name } = config;
    this.#own = { type: 'alive', name, peer: NOBODY, start: 0, number: 0, isLast: false };
  }

  start(env: FabricEnv): void {
    const start = saveStart(this.#saved, env);
    this.#own = { ...this.#own, peer: env.self, start };
    this.#askSeeds(env);
    const { aliveIntervalMs, pullIntervalMs, expirationMs, election } = this.#config;
    env.after(env.random.float() * aliveIntervalMs, Timer.Alive);
    env.after(env.random.float() * pullIntervalMs, Timer.Pull);
    env.after(expirationMs / CHECKS, Timer.Check);
    if (!election) return;
    this.#election = new LeaderElection(this.#config.name, env.now);
    env.after(ELECTION_STEP_MS, Timer.Election);
  }

  receive(env: FabricEnv, from: Peer, message: FabricMessage): void {
    switch (message.type) {
      case 'push':
        for (const item of message.items) this.#handleItem(env, from, item);
        return;
      case 'member-request': {
        this.#learn(env, message.from);
        const known = [...this.#peers.values()].filter(({ status }) => status !== 'dead');
        const alive = [this.#own, ...known.map((peer) => peer.alive)];
        return env.sendReliably(from, { type: 'member-response', alive }, 0);
      }
      case 'member-response':
        for (const alive of message.alive) this.#learn(env, alive);
        return;
      case 'height':
        return env.sendReliably(from, { type: 'height-reply', height: this.#height }, 0);
      case 'height-reply':
        if (message.height > this.#height)
          env.sendReliably(from, { type: 'block-request', height: this.#height + 1 }, 0);
        return;
      case 'block-request': {
        const wanted = Array.from({ length: BLOCKS_MAX }, (_, i) => message.height + i);
        const blocks = wanted.flatMap((height) => this.#blocks.get(height) ?? []);
        return env.sendReliably(from, { type: 'blocks', blocks }, 0);
      }
      case 'blocks':
        for (const block of message.blocks) this.#addBlock(env, block);
        return;
      case 'proposal':
        return this.#election?.handleProposal(message.name);
      case 'leader':
        if (this.#election?.handleLeader(message.name, env.now) === true)
          env.emit({ type: 'leader-elected', name: message.name });
    }
  }

  wake(env: FabricEnv, timer: number): void {
    const { aliveIntervalMs, pullIntervalMs, expirationMs } = this.#config;
    switch (timer) {
      case Timer.Alive:
        if (this.#hasLeft) return;
        this.#rounds++;
        this.#own = { ...this.#own, number: this.#own.number + 1 };
        this.#queue(env, this.#own, env.self);
        return env.after(aliveIntervalMs, Timer.Alive);
      case Timer.Push:
        return this.#push(env);
      case Timer.Check:
        this.#checkPeers(env);
        return env.after(expirationMs / CHECKS, Timer.Check);
      case Timer.Pull:
        this.#pull(env);
        return env.after(pullIntervalMs, Timer.Pull);
      case Timer.Election: {
        const type = this.#election?.next(env.now);
        if (type !== undefined) {
          const { name } = this.#config;
          for (const { alive } of this.#alivePeers) env.sendReliably(alive.peer, { type, name }, 0);
          if (type === 'leader') env.emit({ type: 'leader-elected', name });
        }
        return env.after(ELECTION_STEP_MS, Timer.Election);
      }
      default:
    }
  }

  /** A refused connection proves that the peer is down. */
  unreachable(env: FabricEnv, peer: Peer, _token: number, why: SendFailure): void {
    if (why !== 'refused') return;
    for (const known of this.#alivePeers) if (known.alive.peer === peer) this.#setDead(env, known);
  }

  leave(env: FabricEnv): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.#own = { ...this.#own, number: this.#own.number + 1, isLast: true };
    this.#queue(env, this.#own, env.self);
    if (this.#alivePeers.length === 0) stopAfterLeaving(env);
  }

  /** Adds a block, as if from the ordering service. */
  publish(env: FabricEnv, text: string): void {
    const block: LedgerBlock = { type: 'block', height: this.#height + 1, text };
    this.#handleItem(env, env.self, block);
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: FabricEnv, messages: Iterable<AliveMessage>): void {
    for (const alive of messages)
      if (alive.name !== this.#config.name && env.keep(alive.peer))
        this.#peers.set(alive.name, { alive, status: 'alive', heardMs: env.now });
  }

  get ownMessage(): AliveMessage {
    return this.#own;
  }

  get height(): number {
    return this.#height;
  }

  get leader(): string | undefined {
    return this.#election?.leader;
  }

  get rounds(): number {
    return this.#rounds;
  }

  *members(): Iterable<MemberView> {
    yield viewOf(this.#own, this.#hasLeft ? 'left' : 'alive');
    for (const { alive, status } of this.#peers.values()) yield viewOf(alive, status);
  }

  get #alivePeers(): KnownPeer[] {
    return [...this.#peers.values()].filter(({ status }) => status === 'alive');
  }

  // Membership.

  #askSeeds(env: FabricEnv): void {
    const own = this.#book.addressOf(env.self);
    for (const address of new Set([...this.#config.seeds, ...this.#saved.addresses]))
      if (address !== own) this.#requestMembers(env, this.#book.peer(address, ANYONE));
  }

  #requestMembers(env: FabricEnv, to: Peer): void {
    env.sendReliably(to, { type: 'member-request', from: this.#own }, 0);
  }

  /** Returns true if the message is new. */
  #learn(env: FabricEnv, alive: AliveMessage): boolean {
    const { name, peer } = alive;
    if (name === this.#config.name) return false;
    const known = this.#peers.get(name);
    if (known !== undefined && !isNewer(alive, known.alive)) return false;
    if (known === undefined && alive.isLast) return false;
    if (known?.alive.peer !== peer) {
      if (!env.keep(peer)) return false;
      if (known !== undefined) env.forget(known.alive.peer);
      saveAddress(this.#saved, env, this.#book.addressOf(peer));
    }
    const status = alive.isLast ? 'left' : 'alive';
    this.#peers.set(name, { alive, status, heardMs: env.now });
    const member = viewOf(alive, status);
    const isSame = known?.alive.start === alive.start && known.status === status;
    if (alive.isLast) env.emit({ type: 'member-left', member });
    else if (known === undefined) env.emit({ type: 'member-joined', member });
    else if (!isSame) env.emit({ type: 'member-rejoined', member });
    return true;
  }

  /**
   * Marks silent peers as dead, and removes them much later. After a pause of this process, it
   * waits for new messages first.
   */
  #checkPeers(env: FabricEnv): void {
    const { expirationMs } = this.#config;
    const pausedMs = env.now - this.#checkedMs - expirationMs / CHECKS;
    this.#checkedMs = env.now;
    if (this.#hasLeft) return;
    for (const known of this.#peers.values()) {
      if (pausedMs > PAUSE_MS) known.heardMs += pausedMs;
      const silentMs = env.now - known.heardMs;
      if (known.status === 'alive' && silentMs > expirationMs) this.#setDead(env, known);
      const isSeed = this.#config.seeds.includes(this.#book.addressOf(known.alive.peer));
      if (isSeed || silentMs <= REMOVED_AFTER * expirationMs) continue;
      this.#peers.delete(known.alive.name);
      env.forget(known.alive.peer);
    }
    if (++this.#checks % CHECKS === 0) this.#contactDeadPeers(env);
  }

  /** After a partition, the sides find each other again in this way. */
  #contactDeadPeers(env: FabricEnv): void {
    for (const { alive, status } of this.#peers.values())
      if (status === 'dead') this.#requestMembers(env, this.#book.anyoneAt(alive.peer));
  }

  #setDead(env: FabricEnv, known: KnownPeer): void {
    known.status = 'dead';
    env.emit({ type: 'member-failed', member: viewOf(known.alive, 'dead'), own: true });
  }

  // Gossip.

  #handleItem(env: FabricEnv, from: Peer, item: PushedItem): void {
    const isNew = item.type === 'alive' ? this.#learn(env, item) : this.#addBlock(env, item);
    if (isNew) this.#queue(env, item, from);
  }

  /** Waits a moment for further messages, so that they travel together. */
  #queue(env: FabricEnv, item: PushedItem, from: Peer): void {
    this.#pushes.push({ item, from });
    if (this.#pushes.length === 1) env.after(PUSH_DELAY_MS, Timer.Push);
  }

  /** Infect and die: each message goes to a few random peers, once. */
  #push(env: FabricEnv): void {
    const pushes = this.#pushes;
    this.#pushes = [];
    const items = new Map<Peer, PushedItem[]>();
    for (const { item, from } of pushes) {
      const others = this.#alivePeers
        .map(({ alive }) => alive.peer)
        .filter((peer) => peer !== from);
      for (const to of randomSample(others, this.#config.fanout, env.random))
        items.set(to, [...(items.get(to) ?? []), item]);
    }
    for (const [to, some] of items) env.sendReliably(to, { type: 'push', items: some }, 0);
    if (this.#hasLeft) stopAfterLeaving(env);
  }

  /** Asks a few random peers for members, and one for blocks that were not pushed here. */
  #pull(env: FabricEnv): void {
    if (this.#hasLeft) return;
    const others = this.#alivePeers;
    if (others.length === 0) this.#askSeeds(env);
    const asked = randomSample(others, this.#config.fanout, env.random).map(
      ({ alive }) => alive.peer,
    );
    for (const peer of asked) this.#requestMembers(env, peer);
    if (asked[0] !== undefined)
      env.sendReliably(asked[0], { type: 'height', height: this.#height }, 0);
  }

  /** Keeps a block until those before it have arrived. Returns true if it is new. */
  #addBlock(env: FabricEnv, block: LedgerBlock): boolean {
    if (block.height <= this.#height || this.#blocks.has(block.height)) return false;
    if (block.height > this.#height + BLOCKS_MAX) return false;
    this.#blocks.set(block.height, block);
    while (this.#blocks.has(this.#height + 1)) {
      this.#height++;
      env.emit({ type: 'block-added', height: this.#height });
    }
    return true;
  }
}

function viewOf({ name, peer, start, number }: AliveMessage, status: Status): MemberView {
  return { name, peer, start, counter: number, status };
}

function isNewer(a: AliveMessage, b: AliveMessage): boolean {
  return a.start === b.start ? a.number > b.number : a.start > b.start;
}

const PUSH_DELAY_MS = 10;
/** Number of checks within the expiration time. */
const CHECKS = 10;
/** A dead peer is removed after this many expiration times. */
const REMOVED_AFTER = 20;
const PAUSE_MS = 5000;
const ELECTION_STEP_MS = 1000;
/** Number of blocks in a response, and ahead of the ledger. */
const BLOCKS_MAX = 10;

/** Hyperledger Fabric's gossip protocol. */
export const fabric: Design<FabricConfig, FabricMessage, FabricEvent, Book, FabricProtocol> = {
  name: 'fabric',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: fabricCodec,
  create: (config, book, saved = []) => new FabricProtocol(config, book, saved),
};
