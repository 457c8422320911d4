import { ANYONE, NOBODY } from '../../core/index.ts';
import type {
  Address,
  Book,
  Env,
  LogRecord,
  MemberView,
  Peer,
  Protocol,
  SendFailure,
  Design,
} from '../../core/index.ts';
import { ListedMembers } from '../listed-members.ts';
import { encodeNumbers, loadSavedNode, nextStart, saveAddress } from '../saved-node.ts';
import type { SavedNode } from '../saved-node.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import type { MemberTimeout } from '../member-timeout.ts';
import { newNode, viewOf, type ClusterNode } from './cluster-node.ts';
import type { RedisClusterConfig } from './config.ts';
import type {
  ClusterHeader,
  GossipEntry,
  RedisClusterEvent,
  RedisClusterMessage,
} from './messages.ts';
import { ClusterRole } from './role.ts';
import { equalSlots, keySlot, NO_SLOTS, parseSlots, SLOTS, slotsOf } from './slots.ts';
import type { SlotSet } from './slots.ts';
import { redisClusterCodec } from './codec.ts';

type MemberHeader = ClusterHeader & { readonly peer: Peer };
export type RedisClusterEnv = Env<RedisClusterMessage, RedisClusterEvent>;

/** The Redis 7 cluster bus. See the README for details and omissions. */
export class RedisClusterProtocol
  extends ListedMembers
  implements Protocol<RedisClusterMessage, RedisClusterEvent>
{
  readonly #config: RedisClusterConfig;
  readonly #book: Book;
  readonly #saved: SavedNode;
  readonly #nodes = new Map<string, ClusterNode>();
  readonly #role: ClusterRole;
  /** Addresses of nodes to meet, and the time of the next attempt. */
  readonly #meeting = new Map<Address, number>();
  /** Removed nodes, and the time until which gossip about them is ignored. */
  readonly #forgotten = new Map<string, number>();
  #self: Peer = NOBODY;
  #start = 0;
  #ticks = 0;
  #hasLeft = false;
  /** False if clients get the error CLUSTERDOWN. */
  #isAvailable = false;
  /** A master waits until then, so that it first learns of a new owner of its slots. */
  #servesFromMs = 0;

  constructor(config: RedisClusterConfig, book: Book, saved: Iterable<LogRecord>) {
    super();
    this.#config = config;
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    this.#role = new ClusterRole(config, this.#nodes);
    [, this.#role.currentEpoch = 0, this.#role.votedEpoch = 0] = this.#saved.numbers;
  }

  start(env: RedisClusterEnv): void {
    this.#self = env.self;
    this.#start = nextStart(this.#saved, env.wallMs);
    this.#save(env);
    for (const address of [...this.#config.seeds, ...this.#saved.addresses])
      this.#meeting.set(address, env.now);
    this.#meeting.delete(this.#book.addressOf(env.self));
    this.#servesFromMs = env.now + START_DELAY_MS;
    env.after(env.random.float() * TICK_MS, 0);
  }

  receive(env: RedisClusterEnv, from: Peer, message: RedisClusterMessage): void {
    const { header } = message;
    const address = this.#book.addressOf(from);
    if (message.type === 'meet' && !this.#nodes.has(header.name))
      this.#meeting.set(address, env.now);
    if (message.type === 'pong' && this.#meeting.has(address))
      this.#accept(env, { ...header, peer: from });
    if (message.type === 'ping' || message.type === 'meet') this.#sendPing(env, from, 'pong');
    const sender = this.#nodes.get(header.name);
    if (sender === undefined || header.start < sender.start) return;
    this.#handleHeader(env, sender, from, header);
    switch (message.type) {
      case 'pong':
        this.#handlePong(env, sender);
        break;
      case 'fail': {
        const node = this.#nodes.get(message.name);
        if (node !== undefined && node.status !== 'dead') this.#setFailed(env, node, false);
        return;
      }
      case 'forget':
        return this.#forget(env, message.name);
      case 'vote-request':
        return this.#vote(env, sender, header);
      case 'vote':
        return this.#role.addVote(sender.name, header.currentEpoch);
      case 'update': {
        const owner = this.#nodes.get(message.owner.name);
        if (owner !== undefined) this.#handleClaim(env, owner, message.owner);
        return;
      }
      default:
    }
    if ('entries' in message)
      for (const entry of message.entries) this.#handleEntry(env, sender, entry);
  }

  /** Runs ten times a second, as in Redis. */
  wake(env: RedisClusterEnv): void {
    if (this.#hasLeft) return env.stop('left');
    this.#ticks++;
    this.#meetNodes(env);
    if (this.#ticks % 10 === 0) this.#pingOldest(env);
    for (const node of this.#nodes.values()) this.#checkNode(env, node);
    this.#updateState(env);
    this.#replaceMaster(env);
    env.after(TICK_MS, 0);
  }

  /** Redis connects to addresses, not to specific instances. */
  unreachable(env: RedisClusterEnv, peer: Peer, _token: number, why: SendFailure): void {
    for (const node of this.#nodes.values()) if (node.peer === peer) node.linkedMs = undefined;
    if (why === 'gone') this.#sendPing(env, this.#book.anyoneAt(peer));
  }

  /** Asks all other nodes to forget this one, as an operator would, and stops. */
  leave(env: RedisClusterEnv): void {
    if (this.#hasLeft) return;
    this.#hasLeft = true;
    this.#broadcast(env, { type: 'forget', header: this.#header, name: this.#config.name });
    env.emit({ type: 'departed' });
  }

  /** Takes slots from their owner, as `CLUSTER SETSLOT` does at the end of a migration. */
  takeSlots(env: RedisClusterEnv, text: string): void {
    this.#role.take(slotsOf(parseSlots(text)));
    this.#save(env);
    for (const { peer } of this.#nodes.values()) this.#sendPing(env, peer, 'pong');
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: RedisClusterEnv, headers: Iterable<MemberHeader>): void {
    for (const header of headers) {
      if (header.name === this.#config.name || !env.keep(header.peer)) continue;
      const node = newNode(header, env.now);
      this.#nodes.set(header.name, node);
      this.#handleClaim(env, node, header);
    }
  }

  get ownHeader(): MemberHeader {
    return { ...this.#header, peer: this.#self };
  }

  /** Uptime in seconds, rounded up. */
  get rounds(): number {
    return Math.ceil(this.#ticks / 10);
  }

  get isMaster(): boolean {
    return this.#role.isMaster;
  }

  /** Masters with slots, as this node sees them. Only they vote. */
  get voters(): MemberView[] {
    return [...this.members()].filter(({ name }) => this.#role.owners.hasSlots(name));
  }

  /** Slots that clients can use at this node. */
  get servedSlots(): SlotSet {
    return this.#isAvailable && this.isMaster ? this.#role.slots : NO_SLOTS;
  }

  /** The node that clients are redirected to for a key; undefined if the cluster is down here. */
  nodeForKey(key: string): string | undefined {
    return this.#isAvailable ? this.#role.owners.ownerOf(keySlot(key)) : undefined;
  }

  *members(): Iterable<MemberView> {
    const { name } = this.#config;
    const status = this.#hasLeft ? 'left' : 'alive';
    yield { name, peer: this.#self, start: this.#start, counter: this.#role.configEpoch, status };
    for (const node of this.#nodes.values()) yield viewOf(node);
  }

  /** The node timeout of another node, while a ping to it is unanswered. */
  timeoutOf(name: string): MemberTimeout | undefined {
    const node = this.#nodes.get(name);
    if (node?.pingedMs === undefined || node.status !== 'alive') return undefined;
    const sinceMs = Math.max(node.pingedMs, node.heardMs);
    return { sinceMs, deadlineMs: sinceMs + this.#config.nodeTimeoutMs, outcome: 'suspect' };
  }

  get #header(): ClusterHeader {
    const { currentEpoch, master, slots } = this.#role;
    const { configEpoch } = this.#nodes.get(master ?? '') ?? this.#role;
    const { name } = this.#config;
    return { name, start: this.#start, currentEpoch, configEpoch, slots, master };
  }

  #save(env: RedisClusterEnv): void {
    const { currentEpoch, votedEpoch } = this.#role;
    env.save(encodeNumbers([this.#start, currentEpoch, votedEpoch]), true);
  }

  // Links and gossip.

  #meetNodes(env: RedisClusterEnv): void {
    for (const [address, atMs] of this.#meeting) {
      if (env.now < atMs) continue;
      this.#meeting.set(address, env.now + MEET_RETRY_MS);
      this.#sendPing(env, this.#book.peer(address, ANYONE), 'meet');
    }
  }

  /** Pings one of five random nodes: the one with the oldest pong. */
  #pingOldest(env: RedisClusterEnv): void {
    const nodes = [...this.#nodes.values()];
    let oldest: ClusterNode | undefined;
    for (let i = 0; i < SAMPLE && nodes.length > 0; i++) {
      const node = nodes[env.random.below(nodes.length)]!;
      if (node.pingedMs === undefined && !(node.pongMs > (oldest?.pongMs ?? Infinity)))
        oldest = node;
    }
    if (oldest !== undefined) this.#ping(env, oldest);
  }

  #ping(env: RedisClusterEnv, node: ClusterNode): void {
    node.pingedMs ??= env.now;
    this.#sendPing(env, node.peer);
  }

  /** Opens a connection that is missing, and suspects a node that was silent for the timeout. */
  #checkNode(env: RedisClusterEnv, node: ClusterNode): void {
    const { now } = env;
    const { nodeTimeoutMs } = this.#config;
    const silentMs = now - Math.max(node.pingedMs ?? now, node.heardMs);
    if (node.linkedMs === undefined) {
      node.linkedMs = now;
      this.#ping(env, node);
    } else if (node.pingedMs === undefined) {
      if (now - node.pongMs > nodeTimeoutMs / 2) this.#ping(env, node);
    } else if (silentMs > nodeTimeoutMs / 2 && now - node.linkedMs > nodeTimeoutMs)
      node.linkedMs = undefined;
    if (silentMs <= nodeTimeoutMs || node.status !== 'alive') return;
    node.status = 'suspect';
    env.emit({ type: 'member-suspected', member: viewOf(node), own: true });
  }

  #sendPing(env: RedisClusterEnv, to: Peer, type: 'ping' | 'pong' | 'meet' = 'ping'): void {
    env.sendReliably(to, { type, header: this.#header, entries: this.#entries(env) }, 0);
  }

  /** A tenth of the nodes, at least three, and all that are suspected. */
  #entries(env: RedisClusterEnv): GossipEntry[] {
    const chosen = new Set<ClusterNode>();
    const nodes = [...this.#nodes.values()];
    const wanted = Math.min(Math.max(3, Math.floor((nodes.length + 1) / 10)), nodes.length - 1);
    for (let i = 0; i < 3 * wanted && chosen.size < wanted; i++) {
      const node = nodes[env.random.below(nodes.length)]!;
      const isLinked = node.linkedMs !== undefined || this.#role.owners.hasSlots(node.name);
      if (isLinked && node.status !== 'suspect') chosen.add(node);
    }
    for (const node of nodes) if (node.status === 'suspect') chosen.add(node);
    return [...chosen].map(({ name, peer, start, master, status, pongMs }) => {
      const pongAt = Math.max(0, Math.floor((env.wallMs - env.now + pongMs) / 1000));
      return { name, peer, start, pongAt, isMaster: master === undefined, status };
    });
  }

  #broadcast(env: RedisClusterEnv, message: RedisClusterMessage): void {
    for (const { peer } of this.#nodes.values()) env.sendReliably(peer, message, 0);
  }

  #accept(env: RedisClusterEnv, entry: Pick<GossipEntry, 'name' | 'peer' | 'start'>): void {
    const { name, peer } = entry;
    const isForgotten = (this.#forgotten.get(name) ?? -Infinity) > env.now;
    if (name === this.#config.name || this.#nodes.has(name) || isForgotten || !env.keep(peer))
      return;
    const node = newNode(entry, env.now);
    this.#nodes.set(name, node);
    saveAddress(this.#saved, env, this.#book.addressOf(peer));
    env.emit({ type: 'member-joined', member: viewOf(node) });
  }

  /** Takes over address, role, epochs and slots of the sender. */
  #handleHeader(env: RedisClusterEnv, node: ClusterNode, from: Peer, header: ClusterHeader): void {
    this.#meeting.delete(this.#book.addressOf(from));
    node.heardMs = env.now;
    this.#move(env, node, from, header.start);
    node.master = header.master;
    if (header.currentEpoch > this.#role.currentEpoch) {
      this.#role.currentEpoch = header.currentEpoch;
      this.#save(env);
    }
    if (header.master === undefined) this.#handleClaim(env, node, header);
  }

  /** Notes a new instance or address of a node. */
  #move(env: RedisClusterEnv, node: ClusterNode, peer: Peer, start: number): void {
    if (peer === node.peer || !env.keep(peer)) return;
    env.forget(node.peer);
    node.peer = peer;
    const isRestarted = start > node.start;
    node.start = start;
    if (isRestarted && node.status !== 'dead')
      env.emit({ type: 'member-rejoined', member: viewOf(node) });
  }

  /** A failed master with slots returns only after a while, because a replica may replace it. */
  #handlePong(env: RedisClusterEnv, node: ClusterNode): void {
    node.pingedMs = undefined;
    node.pongMs = env.now;
    if (node.status === 'alive') return;
    const hasSlots = node.master === undefined && this.#role.owners.hasSlots(node.name);
    const isFailed = node.status === 'dead';
    if (isFailed && hasSlots && env.now - node.failedMs <= 2 * this.#config.nodeTimeoutMs) return;
    node.status = 'alive';
    node.reports.clear();
    env.emit({ type: isFailed ? 'member-rejoined' : 'member-refuted', member: viewOf(node) });
  }

  #handleEntry(env: RedisClusterEnv, sender: ClusterNode, entry: GossipEntry): void {
    const node = this.#nodes.get(entry.name);
    if (node === undefined) {
      if (entry.status === 'alive') this.#accept(env, entry);
      return;
    }
    if (entry.start < node.start) return;
    if (entry.status !== 'alive') {
      if (sender.master === undefined) node.reports.set(sender.name, env.now);
      this.#checkReports(env, node);
      return;
    }
    node.reports.delete(sender.name);
    if (node.status !== 'alive') this.#move(env, node, entry.peer, entry.start);
    else if (node.pingedMs === undefined && node.reports.size === 0) {
      // A pong to another node saves a ping of this one.
      const pongMs = entry.pongAt * 1000 - (env.wallMs - env.now);
      if (pongMs <= env.now + CLOCK_ERROR_MS) node.pongMs = Math.max(node.pongMs, pongMs);
    }
  }

  /** A node has failed if a majority of the masters suspects it, and this one does too. */
  #checkReports(env: RedisClusterEnv, node: ClusterNode): void {
    if (node.status !== 'suspect') return;
    for (const [name, atMs] of node.reports)
      if (env.now - atMs > 2 * this.#config.nodeTimeoutMs) node.reports.delete(name);
    if (node.reports.size + (this.isMaster ? 1 : 0) < this.#role.majority) return;
    this.#setFailed(env, node, true);
    this.#broadcast(env, { type: 'fail', header: this.#header, name: node.name });
  }

  #setFailed(env: RedisClusterEnv, node: ClusterNode, own: boolean): void {
    node.status = 'dead';
    node.failedMs = env.now;
    env.emit({ type: 'member-failed', member: viewOf(node), own });
  }

  #forget(env: RedisClusterEnv, name: string): void {
    const node = this.#nodes.get(name);
    if (node === undefined) return;
    this.#nodes.delete(name);
    this.#forgotten.set(name, env.now + FORGOTTEN_MS);
    env.forget(node.peer);
    env.emit({ type: 'member-left', member: { ...viewOf(node), status: 'left' } });
  }

  // Epochs, slots and elections.

  /** The cluster is up if a majority of the masters is reachable, and each slot has an owner. */
  #updateState(env: RedisClusterEnv): void {
    const { owners, canVote, majority } = this.#role;
    const masters = [...this.#nodes.values()].filter(({ name }) => owners.hasSlots(name));
    const reachable = masters.filter(({ status }) => status === 'alive').length + (canVote ? 1 : 0);
    const isWhole = owners.assigned === SLOTS && masters.every(({ status }) => status !== 'dead');
    const rejoinMs = Math.min(Math.max(this.#config.nodeTimeoutMs, 500), 5000);
    if (reachable < majority) this.#servesFromMs = env.now + rejoinMs;
    const mayServe = this.#isAvailable || !this.isMaster || env.now >= this.#servesFromMs;
    this.#isAvailable = reachable >= majority && isWhole && mayServe;
  }

  #handleClaim(env: RedisClusterEnv, node: ClusterNode, header: ClusterHeader): void {
    const { currentEpoch } = this.#role;
    this.#role.handleClaim(node, header);
    if (this.#role.currentEpoch > currentEpoch) this.#save(env);
    if (equalSlots(header.slots, this.#role.owners.slotsOf(node.name))) return;
    const owner = this.#nodes.get(this.#role.laterOwner(header) ?? '');
    if (owner === undefined) return;
    const { name, start, configEpoch } = owner;
    const slots = this.#role.owners.slotsOf(name);
    const claim = { ...this.#header, name, start, configEpoch, slots, master: undefined };
    env.sendReliably(node.peer, { type: 'update', header: this.#header, owner: claim }, 0);
  }

  /** Tries to replace the master of this replica, if it has failed. */
  #replaceMaster(env: RedisClusterEnv): void {
    const master = this.#nodes.get(this.#role.master ?? '');
    if (master?.status !== 'dead' || !this.#role.owners.hasSlots(master.name)) return;
    const goesFirst = (node: ClusterNode): boolean =>
      node.master === master.name && node.status === 'alive' && node.name < this.#config.name;
    const rank = [...this.#nodes.values()].filter(goesFirst).length;
    const step = this.#role.nextElectionStep(env.now, env.random.float(), rank);
    if (step === 'wait') return;
    this.#save(env);
    if (step === 'ask') return this.#broadcast(env, { type: 'vote-request', header: this.#header });
    const slots = [...slotsOf(this.#role.slots)].length;
    env.emit({ type: 'promoted', slots, epoch: this.#role.configEpoch });
    for (const { peer } of this.#nodes.values()) this.#sendPing(env, peer, 'pong');
  }

  /** One vote for each epoch, and only for a replica of a failed master. */
  #vote(env: RedisClusterEnv, replica: ClusterNode, header: ClusterHeader): void {
    const failed = this.#nodes.get(header.master ?? '');
    const role = this.#role;
    if (!role.canVote || failed?.status !== 'dead') return;
    if (header.currentEpoch < role.currentEpoch || role.votedEpoch === role.currentEpoch) return;
    if (role.laterOwner(header) !== undefined) return;
    if (env.now - failed.votedMs < 2 * this.#config.nodeTimeoutMs) return;
    failed.votedMs = env.now;
    role.votedEpoch = role.currentEpoch;
    this.#save(env);
    env.sendReliably(replica.peer, { type: 'vote', header: this.#header }, 0);
  }
}

const TICK_MS = 100;
/** Number of random nodes to choose from, once a second. */
const SAMPLE = 5;
/** A pong that others report may be ahead of this clock by this much. */
const CLOCK_ERROR_MS = 500;
const FORGOTTEN_MS = 60_000;
const MEET_RETRY_MS = 1000;
const START_DELAY_MS = 2000;

/** The Redis cluster bus. */
export const redisCluster: Design<
  RedisClusterConfig,
  RedisClusterMessage,
  RedisClusterEvent,
  Book,
  RedisClusterProtocol
> = {
  name: 'redis-cluster',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: redisClusterCodec,
  create: (config, book, saved = []) => new RedisClusterProtocol(config, book, saved),
};
