import { ANYONE, hashText, NOBODY } from '../../core/index.ts';
import type {
  Book,
  LogRecord,
  MemberView,
  Peer,
  Protocol,
  SendFailure,
  Status,
  Design,
} from '../../core/index.ts';
import { ListedMembers } from '../listed-members.ts';
import { loadSavedNode, saveAddress, saveStart, type SavedNode } from '../saved-node.ts';
import { stopAfterLeaving } from '../member-event.ts';
import { TCP_MESSAGE_BYTES_MAX } from '../fields.ts';
import type { DynamoConfig } from './config.ts';
import type {
  DynamoEnv,
  DynamoEvent,
  DynamoMessage,
  MembershipChange,
  ValueVersion,
} from './messages.ts';
import { DynamoStorage } from './storage.ts';
import { dynamoCodec } from './codec.ts';

/** Amazon's Dynamo, based on the 2007 paper. See the README for details and open points. */
export class DynamoProtocol extends ListedMembers implements Protocol<DynamoMessage, DynamoEvent> {
  readonly #config: DynamoConfig;
  readonly #book: Book;
  readonly #saved: SavedNode;
  readonly #changes = new Map<string, MembershipChange>();
  /** Members that do not answer this node, with the time of the next try. */
  readonly #failed = new Map<string, number>();
  /** Members that should answer, and since when. */
  readonly #asked = new Map<string, number>();
  readonly #storage: DynamoStorage;
  #self: Peer = NOBODY;
  #start = 0;
  #rounds = 0;
  #tickMs = Infinity;
  #stopAtMs = Infinity;

  constructor(config: DynamoConfig, book: Book, saved: Iterable<LogRecord>) {
    super();
    this.#config = config;
    this.#book = book;
    this.#saved = loadSavedNode(saved);
    this.#storage = new DynamoStorage(config, {
      hasFailed: (name) => this.#failed.has(name),
      ask: (...on) => this.#ask(...on),
      names: () => this.#memberNames,
    });
  }

  start(env: DynamoEnv): void {
    this.#self = env.self;
    this.#start = saveStart(this.#saved, env);
    this.#storage.start(this.#start);
    this.#setChange(this.#ownChange(this.#start, true));
    this.#contactSeeds(env);
    env.after(env.random.float() * this.#config.gossipIntervalMs, 0);
  }

  receive(env: DynamoEnv, from: Peer, message: DynamoMessage): void {
    this.#noteAnswer(env, from);
    switch (message.type) {
      case 'hash':
        env.sendReliably(from, { type: 'hash-reply', hash: this.#hash }, 0);
        if (message.hash !== this.#hash) this.#sendHistory(env, from);
        return;
      case 'hash-reply':
        if (message.hash !== this.#hash) this.#sendHistory(env, from);
        return;
      case 'history':
        for (const change of message.changes) this.#apply(env, change);
        return;
      default:
        this.#storage.receive(env, from, this.#nameOf(from), message);
    }
  }

  wake(env: DynamoEnv): void {
    const { gossipIntervalMs, timeoutMs } = this.#config;
    if (env.now >= this.#stopAtMs) {
      stopAfterLeaving(env);
      return;
    }
    this.#rounds++;
    // After a pause of this process, the answers are still in its inbox.
    if (env.now - this.#tickMs > gossipIntervalMs + timeoutMs) this.#asked.clear();
    this.#tickMs = env.now;
    for (const [name, sinceMs] of this.#asked)
      if (env.now - sinceMs >= timeoutMs) this.#setFailed(env, name);
    this.#storage.expireRequests(env);
    for (const { name, peer } of this.#others())
      if (!this.#failed.has(name)) this.#storage.sendHints(env, peer, name);
    this.#gossip(env);
    env.after(gossipIntervalMs, 0);
  }

  unreachable(env: DynamoEnv, peer: Peer, _token: number, why: SendFailure): void {
    const name = this.#nameOf(peer);
    if (why === 'gone') this.#sendHistory(env, this.#book.anyoneAt(peer));
    else if (name !== undefined && why !== 'local') this.#setFailed(env, name);
  }

  /** Removes this node from the cluster, as an operator would. */
  leave(env: DynamoEnv): void {
    if (this.#stopAtMs < Infinity) return;
    this.#stopAtMs = env.now + LEAVE_MS;
    this.#setChange(this.#ownChange(env.wallMs, false));
    for (const { peer } of this.#others()) this.#sendHistory(env, peer);
  }

  /** Reads the versions to replace, then writes a value. Emits `put-done` with the returned ID. */
  put(env: DynamoEnv, key: string, value: string): number {
    return this.#storage.read(env, key, value);
  }

  /** Reads a value. Emits `get-done` with the returned ID. */
  get(env: DynamoEnv, key: string): number {
    return this.#storage.read(env, key);
  }

  /** Versions of a value that this node stores. */
  versionsOf(key: string): readonly ValueVersion[] {
    return this.#storage.versionsOf(key);
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: DynamoEnv, changes: Iterable<MembershipChange>): void {
    for (const change of changes)
      if (change.name !== this.#config.name && env.keep(change.peer)) this.#setChange(change);
  }

  get ownEntry(): MembershipChange {
    return this.#changes.get(this.#config.name)!;
  }

  get rounds(): number {
    return this.#rounds;
  }

  *members(): Iterable<MemberView> {
    for (const change of this.#changes.values()) yield this.#viewOf(change);
  }

  // Membership.

  #ownChange(at: number, isMember: boolean): MembershipChange {
    const { name } = this.#config;
    return { name, peer: this.#self, start: this.#start, at: Math.floor(at), isMember };
  }

  #viewOf({ name, peer, start, at, isMember }: MembershipChange): MemberView {
    let status: Status = isMember ? 'alive' : 'left';
    if (isMember && this.#failed.has(name)) status = 'dead';
    return { name, peer, start, counter: at, status };
  }

  #setChange(change: MembershipChange): void {
    this.#changes.set(change.name, change);
    this.#storage.handleMembersChange();
  }

  get #hash(): number {
    let sum = 0;
    for (const { name, at } of this.#changes.values()) sum = (sum + hashText(`${name} ${at}`)) | 0;
    return sum >>> 0;
  }

  get #memberNames(): string[] {
    return [...this.#changes.values()].filter(({ isMember }) => isMember).map(({ name }) => name);
  }

  #others(): MembershipChange[] {
    const { name } = this.#config;
    return [...this.#changes.values()].filter((change) => change.isMember && change.name !== name);
  }

  #nameOf(peer: Peer): string | undefined {
    return this.#others().find((change) => change.peer === peer)?.name;
  }

  #sendHistory(env: DynamoEnv, to: Peer): void {
    env.sendReliably(to, { type: 'history', changes: [...this.#changes.values()] }, 0);
  }

  #contactSeeds(env: DynamoEnv): void {
    const own = this.#book.addressOf(env.self);
    for (const address of new Set([...this.#config.seeds, ...this.#saved.addresses])) {
      if (address === own) continue;
      const seed = this.#book.peer(address, ANYONE);
      this.#sendHistory(env, seed);
      env.sendReliably(seed, { type: 'hash', hash: this.#hash }, 0);
    }
  }

  #apply(env: DynamoEnv, change: MembershipChange): void {
    const { name, peer, at, start, isMember } = change;
    const known = this.#changes.get(name);
    if (name === this.#config.name || (known !== undefined && known.at >= at)) return;
    if (known?.peer !== peer) {
      if (!env.keep(peer)) return;
      if (known !== undefined) env.forget(known.peer);
      saveAddress(this.#saved, env, this.#book.addressOf(peer));
    }
    this.#setChange(change);
    this.#failed.delete(name);
    this.#asked.delete(name);
    const member = this.#viewOf(change);
    if (!isMember && known?.isMember === true) env.emit({ type: 'member-left', member });
    else if (isMember && known === undefined) env.emit({ type: 'member-joined', member });
    else if (isMember && start > known!.start) env.emit({ type: 'member-rejoined', member });
  }

  // Failures. Each node judges only by the answers that it gets.

  #ask(env: DynamoEnv, name: string, message: DynamoMessage): void {
    const change = this.#changes.get(name);
    if (change === undefined) return;
    if (!this.#asked.has(name)) this.#asked.set(name, env.now);
    env.sendReliably(change.peer, message, 0);
  }

  #setFailed(env: DynamoEnv, name: string): void {
    this.#asked.delete(name);
    const isNew = !this.#failed.has(name);
    this.#failed.set(name, env.now + RETRY_MS);
    if (isNew)
      env.emit({
        type: 'member-failed',
        member: this.#viewOf(this.#changes.get(name)!),
        own: true,
      });
  }

  #noteAnswer(env: DynamoEnv, from: Peer): void {
    const name = this.#asked.size + this.#failed.size > 0 ? this.#nameOf(from) : undefined;
    if (name === undefined) return;
    this.#asked.delete(name);
    if (!this.#failed.delete(name)) return;
    env.emit({ type: 'member-rejoined', member: this.#viewOf(this.#changes.get(name)!) });
  }

  #gossip(env: DynamoEnv): void {
    const others = this.#others();
    const live = others.filter(({ name }) => !this.#failed.has(name));
    if (live.length === 0) this.#contactSeeds(env);
    const due = others.filter(({ name }) => (this.#failed.get(name) ?? Infinity) <= env.now);
    for (const names of [live, due]) {
      const one = names[env.random.below(Math.max(1, names.length))];
      if (one !== undefined) this.#ask(env, one.name, { type: 'hash', hash: this.#hash });
    }
    const one = live[env.random.below(Math.max(1, live.length))];
    if (one !== undefined) this.#storage.sendTree(env, one.peer, one.name);
  }
}

/** Time until a failed node is tried again. */
const RETRY_MS = 5000;
const LEAVE_MS = 2000;

/** Amazon's Dynamo, based on the paper. */
export const dynamo: Design<DynamoConfig, DynamoMessage, DynamoEvent, Book, DynamoProtocol> = {
  name: 'dynamo',
  streamBytesMax: TCP_MESSAGE_BYTES_MAX,
  share: (book) => book,
  codec: dynamoCodec,
  create: (config, book, saved = []) => new DynamoProtocol(config, book, saved),
};
