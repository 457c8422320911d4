import {
  ANYONE,
  coverageMark,
  NOBODY,
  isContent,
  ByteReader,
  ByteWriter,
} from '../../core/index.ts';
import type {
  Book,
  Env,
  Membership,
  LogRecord,
  MemberView,
  NodeId,
  Peer,
  Protocol,
  SendFailure,
  Design,
} from '../../core/index.ts';
import { randomSample } from '../random-sample.ts';
import { stopAfterLeaving } from '../member-event.ts';
import type { MemberTimeout } from '../member-timeout.ts';
import { entryBytes, heartbeatCodec, splitBySizes, splitIntoMessages } from './codec.ts';
import type { HeartbeatConfig } from './config.ts';
import { outranks, HEARTBEAT_MAX, INCARNATION_MAX, viewOf } from './messages.ts';
import type { MemberEntry, HeartbeatEvent, HeartbeatMessage } from './messages.ts';
import { checksumTerm, isLive, HeartbeatTable } from './heartbeat-table.ts';

export type HeartbeatEnv = Env<HeartbeatMessage, HeartbeatEvent>;

export const Timer = { Heartbeat: 0, Gossip: 1 } as const;

/** Gossip rounds of a node that leaves: several, because packets can be lost. */
const LEAVING_ROUNDS = 4;

/** Gossip rounds between attempts to reach a lost seed: rare enough to add little traffic. */
const SEED_RETRY_ROUNDS = 10;

/** Gossip can contain a few incarnations of an earlier instance. A live node sends more. */
const CONFLICTS_MAX = 5;

/**
 * Heartbeat gossip: the textbook form of van Renesse, Minsky and Hayden, "A Gossip-Style Failure
 * Detection Service" (Middleware 1998). It's the baseline for other designs.
 *
 * Each node counts its heartbeats and gossips its whole table. A member without a new heartbeat
 * becomes suspect, then dead, and is then removed. The README lists the differences from the paper.
 */
export class HeartbeatProtocol implements Protocol<HeartbeatMessage, HeartbeatEvent>, Membership {
  readonly #config: HeartbeatConfig;
  readonly #book: Book;
  readonly #savedIncarnation: number;
  readonly #table = new HeartbeatTable();
  #seeds: Peer[];
  #ownEntry: MemberEntry;
  #rounds = 0;
  /** Another instance with the name of this node, and the number of newer entries from it. */
  #conflictingNodeId: NodeId = ANYONE;
  #conflicts = 0;
  /** Gossip rounds until this node stops. Infinity: it is not leaving. */
  #roundsLeft = Infinity;

  constructor(config: HeartbeatConfig, book: Book, saved: Iterable<LogRecord>) {
    this.#config = config;
    this.#book = book;
    this.#savedIncarnation = latestIncarnation(saved);
    this.#seeds = config.seeds.map((seed) => book.peer(seed, ANYONE));
    this.#ownEntry = {
      name: config.name,
      peer: NOBODY,
      incarnation: 0,
      heartbeat: 0,
      status: 'alive',
    };
  }

  start(env: HeartbeatEnv): void {
    const { heartbeatIntervalMs, gossipIntervalMs } = this.#config;
    this.#setIncarnation(env, Math.max(Math.floor(env.wallMs), this.#savedIncarnation + 1));
    const here = this.#book.anyoneAt(env.self);
    this.#seeds = this.#seeds.filter((seed) => seed !== here && env.keep(seed));
    env.after(env.random.float() * heartbeatIntervalMs, Timer.Heartbeat);
    env.after(env.random.float() * gossipIntervalMs, Timer.Gossip);
  }

  receive(env: HeartbeatEnv, from: Peer, message: HeartbeatMessage): void {
    const { entries } = message;
    // Simulated nodes share entry objects, so most entries can be skipped by identity.
    const known = this.#table.likelyEntries(entries);
    for (let i = 0; i < entries.length; i++) {
      if (entries[i] !== known[i]) this.#applyEntry(env, entries[i]!);
    }
    if (!message.wantsReply) return;
    for (const part of this.#tableMessages(false)) env.send(from, part);
  }

  wake(env: HeartbeatEnv, timer: number): void {
    switch (timer) {
      case Timer.Heartbeat: {
        if (this.#isLeaving) return;
        // With the current route, because the address of this node may have changed.
        this.#ownEntry = changed(nextHeartbeat(this.#ownEntry), { peer: env.self });
        env.after(this.#config.heartbeatIntervalMs, Timer.Heartbeat);
        return;
      }
      case Timer.Gossip: {
        this.#checkTimeouts(env);
        this.#sendGossip(env);
        if (this.#roundsLeft > 0) env.after(this.#config.gossipIntervalMs, Timer.Gossip);
        else stopAfterLeaving(env);
      }
    }
  }

  /**
   * Sends the table to the new instance at an address, because it may not know any member yet.
   * Other failures are ignored: only missing heartbeats make a member suspect.
   */
  unreachable(env: HeartbeatEnv, peer: Peer, _token: number, why: SendFailure): void {
    if (why !== 'gone') return;
    const anyone = this.#book.anyoneAt(peer);
    for (const part of this.#tableMessages(this.#wantsReply)) env.send(anyone, part);
  }

  /** Gossips the status `left` for a few rounds, then stops. */
  leave(env: HeartbeatEnv): void {
    if (this.#isLeaving) return;
    this.#ownEntry = changed(nextHeartbeat(this.#ownEntry), { status: 'left' });
    this.#roundsLeft = LEAVING_ROUNDS;
    if (this.#table.size === 0) stopAfterLeaving(env);
    else this.#sendGossip(env);
  }

  /** Adds members without events, for simulations that start with a full member list. */
  loadMembers(env: HeartbeatEnv, entries: Iterable<MemberEntry>): void {
    for (const entry of entries) {
      if (entry.name === this.#ownEntry.name) continue;
      const row = this.#table.rowOf(entry);
      if (row === undefined) this.#tryAdd(env, entry);
      else this.#tryReplace(env, row, entry);
    }
  }

  get ownEntry(): MemberEntry {
    return this.#ownEntry;
  }

  /** Number of gossip rounds. */
  get rounds(): number {
    return this.#rounds;
  }

  /** Number of alive and suspect members, including this node. */
  get live(): number {
    return this.#table.live + (isLive(this.#ownEntry) ? 1 : 0);
  }

  *members(): Iterable<MemberView> {
    yield viewOf(this.#ownEntry);
    for (const entry of this.#table.entries) yield viewOf(entry);
  }

  /** The timeout that will end another member's current status. */
  timeoutOf(name: string): MemberTimeout | undefined {
    const row = this.#table.rowNamed(name);
    if (row === undefined) return undefined;
    const { failureTimeoutMs, cleanupTimeoutMs } = this.#config;
    const entry = this.#table.entries[row]!;
    const updatedMs = this.#table.updatedMs(row);
    const [suspectMs, deadMs] = [updatedMs + failureTimeoutMs, updatedMs + cleanupTimeoutMs];
    if (entry.status === 'alive')
      return { sinceMs: updatedMs, deadlineMs: suspectMs, outcome: 'suspect' };
    if (entry.status === 'suspect')
      return { sinceMs: suspectMs, deadlineMs: deadMs, outcome: 'dead' };
    return { sinceMs: deadMs, deadlineMs: deadMs + failureTimeoutMs, outcome: 'removed' };
  }

  checksum(): number {
    return (
      (this.#table.checksum + (isLive(this.#ownEntry) ? checksumTerm(this.#ownEntry) : 0)) >>> 0
    );
  }

  get #wantsReply(): boolean {
    return this.#config.mode !== 'push';
  }

  get #isLeaving(): boolean {
    return this.#roundsLeft !== Infinity;
  }

  #setIncarnation(env: HeartbeatEnv, wanted: number): void {
    const incarnation = Math.min(Math.max(wanted, 0), INCARNATION_MAX);
    this.#ownEntry = changed(this.#ownEntry, { peer: env.self, incarnation });
    env.save(encodeIncarnation(incarnation), true);
  }

  #applyEntry(env: HeartbeatEnv, entry: MemberEntry): void {
    const row = this.#table.rowOf(entry);
    if (row !== undefined) {
      const before = this.#table.entries[row]!;
      if (this.#tryReplace(env, row, entry)) emitChange(env, before, entry, false);
    } else if (entry.name === this.#ownEntry.name) {
      this.#handleEntryAboutSelf(env, entry);
    } else if (this.#tryAdd(env, entry)) {
      emitChange(env, undefined, entry, false);
    }
  }

  /** Adds an unknown member if it is live and the host can keep its route. */
  #tryAdd(env: HeartbeatEnv, entry: MemberEntry): boolean {
    if (!this.#table.acceptsNew(entry)) return false;
    if (!isLive(entry)) {
      this.#table.addTombstone(entry); // Older entries must not add it later.
      return false;
    }
    if (!env.keep(entry.peer)) return false;
    this.#table.add(entry, env.now);
    return true;
  }

  /** Stores an entry if it outranks the known one and the host can keep its route. */
  #tryReplace(env: HeartbeatEnv, row: number, entry: MemberEntry): boolean {
    const before = this.#table.entries[row]!;
    if (!outranks(entry, before)) return false;
    if (entry.peer !== before.peer) {
      if (!env.keep(entry.peer)) return false;
      env.forget(before.peer);
    }
    this.#table.replace(row, entry, env.now);
    return true;
  }

  /** Raises incarnation or heartbeat if others have a newer entry about this node. */
  #handleEntryAboutSelf(env: HeartbeatEnv, entry: MemberEntry): void {
    const own = this.#ownEntry;
    if (this.#isLeaving) return;
    if (this.#book.nodeIdOf(entry.peer) !== this.#book.nodeIdOf(env.self)) {
      if (entry.incarnation >= own.incarnation) this.#handleNameConflict(env, entry);
    } else if (outranks(entry, own)) {
      this.#ownEntry = nextHeartbeat(own, entry.heartbeat);
    }
  }

  /**
   * Handles an entry of another instance with the name of this node.
   *
   * It is mostly an earlier instance with a wrong clock, so this node takes a higher incarnation.
   * If newer entries keep coming, the other instance is alive. Then the one with the greater nodeId
   * stops.
   */
  #handleNameConflict(env: HeartbeatEnv, { peer, incarnation }: MemberEntry): void {
    const nodeId = this.#book.nodeIdOf(peer);
    this.#conflicts = nodeId === this.#conflictingNodeId ? this.#conflicts + 1 : 1;
    this.#conflictingNodeId = nodeId;
    if (this.#conflicts > CONFLICTS_MAX && this.#book.nodeIdOf(env.self) > nodeId) {
      coverageMark('name-taken');
      env.stop('name-taken');
    } else {
      this.#setIncarnation(env, incarnation + 1);
    }
  }

  /** Changes the status by one step at most, so that a member is dead before it is removed. */
  #checkTimeouts(env: HeartbeatEnv): void {
    const { failureTimeoutMs, cleanupTimeoutMs } = this.#config;
    const { now } = env;
    const { entries } = this.#table;
    const expired = new Set<number>();
    for (let row = 0; row < entries.length; row++) {
      const silentMs = now - this.#table.updatedMs(row);
      if (silentMs < failureTimeoutMs) continue;
      const entry = entries[row]!;
      if (entry.status === 'alive') {
        this.#setStatus(env, row, 'suspect');
      } else if (entry.status === 'suspect') {
        if (silentMs >= cleanupTimeoutMs) this.#setStatus(env, row, 'dead');
      } else if (silentMs >= cleanupTimeoutMs + failureTimeoutMs) {
        expired.add(row);
        env.forget(entry.peer);
      }
    }
    this.#table.remove(expired);
  }

  #setStatus(env: HeartbeatEnv, row: number, status: 'suspect' | 'dead'): void {
    const before = this.#table.entries[row]!;
    const entry = changed(before, { status });
    this.#table.replace(row, entry, env.now);
    emitChange(env, before, entry, true);
  }

  /** Sends the whole table to some random live members, or to the seeds if there is none. */
  #sendGossip(env: HeartbeatEnv): void {
    this.#rounds++;
    this.#roundsLeft--;
    const { fanout } = this.#config;
    const { entries, live } = this.#table;
    const candidates = live === entries.length ? entries : entries.filter(isLive);
    const targets =
      live === 0
        ? randomSample(this.#seeds, fanout, env.random)
        : randomSample(candidates, fanout, env.random).map(({ peer }) => peer);
    if (live > 0 && this.#rounds % SEED_RETRY_ROUNDS === 0 && this.#table.hasTombstones)
      targets.push(...randomSample(this.#lostSeeds(candidates), 1, env.random));
    const parts = this.#tableMessages(this.#wantsReply);
    for (const to of targets) for (const part of parts) env.send(to, part);
  }

  /** Seeds that aren't live members, and so may be on the other side of a partition. */
  #lostSeeds(live: readonly MemberEntry[]): Peer[] {
    const addresses = new Set(live.map(({ peer }) => this.#book.addressOf(peer)));
    return this.#seeds.filter((seed) => !addresses.has(this.#book.addressOf(seed)));
  }

  #tableMessages(wantsReply: boolean): HeartbeatMessage[] {
    const { mode, packetBytesMax } = this.#config;
    const own = this.#ownEntry;
    // A request names its sender, or nobody would ever ask a new node.
    if (wantsReply && mode === 'pull') return splitIntoMessages([own], packetBytesMax, true);
    return splitBySizes(
      [own].concat(this.#table.entries),
      [entryBytes(own)].concat(this.#table.sizes),
      packetBytesMax,
      wantsReply,
    );
  }
}

/** Returns the entry with the heartbeat after `heartbeat`. */
function nextHeartbeat(entry: MemberEntry, heartbeat = entry.heartbeat): MemberEntry {
  return changed(entry, { heartbeat: Math.min(heartbeat + 1, HEARTBEAT_MAX) });
}

/** Returns a literal, because V8 gives spread copies many hidden classes, which slows each read. */
function changed(entry: MemberEntry, change: Partial<MemberEntry>): MemberEntry {
  const { name, peer, incarnation, heartbeat, status } = { ...entry, ...change };
  return { name, peer, incarnation, heartbeat, status };
}

function emitChange(
  env: HeartbeatEnv,
  before: MemberEntry | undefined,
  entry: MemberEntry,
  own: boolean,
): void {
  const isSameInstance = before?.incarnation === entry.incarnation;
  if (isSameInstance && before.status === entry.status) return;
  const member = viewOf(entry);
  if (isLive(entry)) {
    if (before === undefined) env.emit({ type: 'member-joined', member });
    else if (!isSameInstance || !isLive(before)) env.emit({ type: 'member-rejoined', member });
  }
  switch (entry.status) {
    case 'alive':
      if (isSameInstance && before.status === 'suspect')
        env.emit({ type: 'member-refuted', member });
      return;
    case 'suspect':
      env.emit({ type: 'member-suspected', member, own });
      return;
    case 'dead':
      env.emit({ type: 'member-failed', member, own });
      return;
    case 'left':
      env.emit({ type: 'member-left', member });
  }
}

/** Heartbeat gossip, the baseline design. */
export const heartbeat: Design<
  HeartbeatConfig,
  HeartbeatMessage,
  HeartbeatEvent,
  Book,
  HeartbeatProtocol
> = {
  name: 'heartbeat',
  share: (book) => book,
  codec: () => heartbeatCodec,
  create: (config, book, saved = []) => new HeartbeatProtocol(config, book, saved),
};

const VERSION = 1;

/** The next instance must have a higher incarnation, even if the system clock was set back. */
export function encodeIncarnation(incarnation: number): Uint8Array {
  const to = new ByteWriter(7);
  to.u8(VERSION);
  to.u48(incarnation);
  return to.copy();
}

/** Returns −1 if there is none. Skips records that a crash has cut. */
export function latestIncarnation(saved: Iterable<LogRecord>): number {
  let latest = -1;
  for (const record of saved) {
    if (isContent(record)) continue;
    const from = new ByteReader(record);
    const version = from.u8();
    const incarnation = from.u48();
    if (from.ok && version === VERSION) latest = Math.max(latest, incarnation);
  }
  return latest;
}
