/**
 * Asks other members to confirm written entries, until enough of them have done so.
 *
 * A request follows its write through the outbox. It is posted to members that get no parcels, and
 * again in each round. A write that waits long also looks for a relay.
 */
import { isGuest } from '../../../membership/members/guest.ts';
import { compareEntries, type Entry } from '../entries/entry.ts';
import { Alarm, type NodeId, type Peer } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels, Use } from '../../channel/protocol.ts';
import type { EntryMail } from '../mail/entry-mail.ts';
import type { StateParcel } from '../wire/mail-messages.ts';
import type { ReplicaRequest } from '../wire/replica-messages.ts';
import type { EntryRow } from '../table/entry-table.ts';
import type { StateReplica } from '../store/state-replica.ts';

interface ReplicaWait {
  readonly id: number;
  readonly type: Entry['type'];
  readonly key: string;
  readonly wanted: number;
  readonly startMs: number;
  /** Names of members. */
  readonly confirmed: Set<string>;
  /** Part of `#load` that its requests take, until the first reply or the next round. */
  load: number;
}

export class ReplicaWaits {
  readonly #view: FeatureView;
  readonly #channels: Channels;
  readonly #replica: StateReplica;
  readonly #mail: EntryMail;
  /** In the order of their last request, so that each one gets its turn. */
  readonly #waits = new Map<number, ReplicaWait>();
  /** The waits that have still to post their requests in this round. */
  readonly #due = new Fifo<ReplicaWait>();
  /** Requests of other members that wait for a value. */
  readonly #kept = new Fifo<{ writer: NodeId; id: number; entry: Entry }>();
  readonly #rounds = new Alarm(Timer.ReplicaRetry);
  /** Posted requests without a reply, as a share of what the network takes at once. */
  #load = 0;
  #lastId = 0;

  constructor(view: FeatureView, channels: Channels, replica: StateReplica, mail: EntryMail) {
    this.#view = view;
    this.#channels = channels;
    this.#replica = replica;
    this.#mail = mail;
  }

  /**
   * Waits for the current entry of a key of own state or of the map. Returns the id in the events
   * `write-confirmed`, or undefined if there is no entry.
   */
  start(env: StateEnv, type: Entry['type'], key: string, wanted: number): number | undefined {
    const id = ++this.#lastId;
    const wait = { id, type, key, wanted, startMs: env.now, confirmed: new Set<string>(), load: 0 };
    const row = this.#rowOf(wait);
    if (row === undefined) return undefined;
    this.#waits.set(id, wait);
    const others = this.#mail.request(env, row, id, this.#pickPeers(env, wait));
    if (this.#load < 1) this.#post(env, wait, others);
    else if (others.length > 0) this.#due.push(wait);
    this.#rounds.set(env, this.#view.config.gossipIntervalMs / 2);
    return id;
  }

  cancel(id: number): void {
    this.#waits.delete(id);
  }

  /** Starts a round. */
  handleRetry(env: StateEnv): void {
    this.#rounds.handleTimer(env.now);
    this.#due.clear();
    this.#load = 0;
    for (const wait of this.#waits.values()) {
      wait.load = 0;
      this.#due.push(wait);
    }
    this.#postDue(env);
    if (this.#waits.size > 0) this.#rounds.set(env, this.#view.config.gossipIntervalMs / 2);
  }

  /** Call after the entry was applied. */
  handleRequest(env: StateEnv, from: Peer, { id, entry }: ReplicaRequest): void {
    if (!this.#holds(entry)) return this.#keepRequest(from, id, entry);
    this.#channels.post(env, from, { type: 'replica-ack', id }, this.#useOf(from, 0));
  }

  /** Confirms the entries whose values have been fetched since their request. */
  handleFetched(env: StateEnv): void {
    for (const { writer, id, entry } of this.#kept.clear()) {
      const info = this.#replica.owners.infoOf(writer);
      if (info?.nodeId === writer)
        this.handleRequest(env, info.peer, { type: 'replica-request', id, entry });
    }
  }

  /** Call after the entries were applied. */
  handleParcel(env: StateEnv, from: Peer, { items }: StateParcel): void {
    const held: number[] = [];
    for (const { entry, waitId } of items) {
      if (waitId === 0) continue;
      if (this.#holds(entry)) held.push(waitId);
      else this.#keepRequest(from, waitId, entry);
    }
    for (let start = 0; start < held.length; start += RECEIPT_IDS_MAX) {
      const ids = held.slice(start, start + RECEIPT_IDS_MAX);
      this.#channels.post(env, from, { type: 'replica-receipt', ids }, 'frequent');
    }
  }

  handleAcks(env: StateEnv, from: Peer, ids: readonly number[]): void {
    const { roster } = this.#view;
    const name = roster.info(roster.slotOfPeer(from))?.name;
    if (name === undefined) return;
    for (const id of ids) {
      const wait = this.#waits.get(id);
      if (wait === undefined || wait.confirmed.has(name)) continue;
      this.#load -= wait.load; // So a silent member delays no other one.
      wait.load = 0;
      const replicas = wait.confirmed.add(name).size;
      if (replicas >= wait.wanted) this.#waits.delete(id);
      env.emit({ type: 'write-confirmed', id, replicas });
    }
    this.#postDue(env);
  }

  /** True if this node has the entry with its value, or a newer one. */
  #holds(entry: Entry): boolean {
    const { table, visible } = this.#replica;
    const row = table.rowOf(entry);
    const held = row?.entry.value === undefined ? row?.entry : visible.entryOf(row) && row.visible;
    return held !== undefined && compareEntries(held, entry) >= 0;
  }

  #keepRequest(from: Peer, id: number, entry: Entry): void {
    this.#kept.push({ writer: this.#view.book.nodeIdOf(from), id, entry });
    if (this.#kept.length > PACKET_WAITS_MAX) this.#kept.shift(); // The next round repeats it.
  }

  #pickPeers(env: StateEnv, wait: ReplicaWait): Peer[] {
    const { roster, selfSlot } = this.#view;
    const row = this.#rowOf(wait);
    // A stale entry would undo a deletion.
    if (row === undefined || this.#replica.completeness.isStale(row)) return [];
    return roster
      .pickSome(wait.wanted + SPARE_MEMBERS, env.random, selfSlot)
      .map((slot) => roster.info(slot)!)
      .filter((info) => !wait.confirmed.has(info.name) && !isGuest(info))
      .map(({ peer }) => peer);
  }

  #postDue(env: StateEnv): void {
    while (this.#due.length > 0 && this.#load < DUE_LOAD_MAX) {
      const wait = this.#due.shift()!;
      if (!this.#waits.delete(wait.id)) continue;
      this.#waits.set(wait.id, wait);
      this.#post(env, wait, this.#pickPeers(env, wait));
    }
  }

  #post(env: StateEnv, wait: ReplicaWait, peers: readonly Peer[]): void {
    if (peers.length === 0) return;
    this.#mail.flush(env); // A request that overtakes its mail would start gossip.
    const packets = peers.filter((peer) => !this.#channels.statusOf(peer).hasRoom).length;
    wait.load = Math.max(1 / (packets > 0 ? PACKET_WAITS_MAX : WAITS_MAX), packets / PACKETS_MAX);
    this.#load += wait.load;
    const { entry } = this.#rowOf(wait)!;
    for (const peer of peers) {
      const use = this.#useOf(peer, env.now - wait.startMs);
      this.#channels.post(env, peer, { type: 'replica-request', id: wait.id, entry }, use);
    }
  }

  /** Requests go to random members, so they do not repay a new connection. */
  #useOf(peer: Peer, waitedMs: number): Use {
    if (this.#channels.statusOf(peer).isOpen) return 'frequent';
    return waitedMs < OVERDUE_MS ? 'rare' : 'overdue';
  }

  #rowOf({ type, key }: ReplicaWait): EntryRow | undefined {
    const { table, ownNodeId } = this.#replica;
    return (type === 'map' ? table.map : table.stateOf(ownNodeId))?.rows.get(key);
  }
}

/** Asked in addition, so that a crashed member or a lost packet costs no further round. */
const SPARE_MEMBERS = 2;
/** A confirmation is overdue after five rounds of the preset `lan`, which loss rarely explains. */
const OVERDUE_MS = 500;
/** Waits with unanswered requests. A slow channel sends all of them by packet, too. */
const WAITS_MAX = 256;
/** `WAITS_MAX` without a channel. The packets fit the smallest usual receive buffer, 208 kB. */
const PACKET_WAITS_MAX = 64;
/** Packets to all members together, so that pings find room in the send queue of the host. */
const PACKETS_MAX = 256;
/** The rest is for new writes, which must not wait behind writes that nobody confirms. */
const DUE_LOAD_MAX = 7 / 8;
/** A receipt fits a packet, which it takes if the channel is full. */
const RECEIPT_IDS_MAX = 128;
