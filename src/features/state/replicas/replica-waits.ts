/**
 * Sends written entries directly to other members, until enough of them have confirmed.
 *
 * Requests go in batches through an open channel, and otherwise by packet. Each member has a queue
 * and a window of unanswered requests, so a silent member delays no other one. Each round starts
 * with new queues and empty windows. A write that waits long also looks for a relay.
 */
import { isGuest } from '../../../membership/members/guest.ts';
import { compareEntries, type Entry } from '../entry.ts';
import type { NodeId, Peer } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import { type StateEnv, Timer } from '../env.ts';
import type { MembershipView } from '../../../membership/members/membership-view.ts';
import { WINDOW_BYTES } from '../../channel/channel.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { EntryMail } from '../mail/entry-mail.ts';
import type { ReplicaAck, ReplicaMessage, ReplicaRequest } from './messages.ts';
import type { EntryRow } from '../entry-table.ts';
import type { StateReplica } from '../state-replica.ts';

interface ReplicaWait {
  readonly id: number;
  readonly type: Entry['type'];
  readonly key: string;
  readonly wanted: number;
  readonly startMs: number;
  /** Names of members. */
  readonly confirmed: Set<string>;
}

/** The requests to one member in this round. */
interface Requests {
  readonly name: string;
  readonly unsent: Fifo<ReplicaWait>;
  unanswered: number;
}

export class ReplicaWaits {
  readonly #view: MembershipView;
  readonly #channels: Channels;
  readonly #replica: StateReplica;
  readonly #mail: EntryMail;
  /** In the order of their last request, so that each one gets its turn. */
  readonly #waits = new Map<number, ReplicaWait>();
  readonly #requests = new Map<NodeId, Requests>();
  #unansweredPackets = 0;
  #lastId = 0;
  #isTurnStarted = false;
  #isRetryTimerSet = false;

  constructor(view: MembershipView, channels: Channels, replica: StateReplica, mail: EntryMail) {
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
    const wait = { id, type, key, wanted, startMs: env.now, confirmed: new Set<string>() };
    if (this.#rowOf(wait) === undefined) return undefined;
    this.#waits.set(wait.id, wait);
    this.#queueRequests(env, wait);
    if (this.#waits.size === 1) this.#sendRequests(env);
    else this.#startTurn(env);
    this.#scheduleRetry(env);
    return wait.id;
  }

  cancel(id: number): void {
    this.#waits.delete(id);
  }

  handleTurnEnd(env: StateEnv): void {
    this.#isTurnStarted = false;
    this.#sendRequests(env);
  }

  /** Starts a round. */
  handleRetry(env: StateEnv): void {
    this.#isRetryTimerSet = false;
    this.#requests.clear();
    this.#unansweredPackets = 0;
    if (this.#waits.size === 0) return;
    for (const wait of this.#waits.values()) this.#queueRequests(env, wait);
    this.#sendRequests(env);
    this.#scheduleRetry(env);
  }

  /** Call after the entry was applied. A large value is confirmed in a later round. */
  handleRequest(env: StateEnv, from: Peer, { id, entry }: ReplicaRequest): void {
    const { table, visible } = this.#replica;
    const row = table.rowOf(entry);
    const isComplete = visible.entryOf(row) !== undefined;
    const held = row?.entry.value === undefined ? row?.entry : isComplete && row.visible;
    if (held && compareEntries(held, entry) >= 0)
      this.#send(env, from, { type: 'replica-ack', id }, false);
  }

  handleAck(env: StateEnv, from: Peer, { id }: ReplicaAck): void {
    const { roster } = this.#view;
    const info = roster.info(roster.slotOfPeer(from));
    if (info === undefined) return;
    const requests = this.#requests.get(info.nodeId);
    if (requests !== undefined && requests.unanswered > 0) {
      requests.unanswered--;
      if (this.#unansweredPackets > 0 && !this.#channels.isOpen(from)) this.#unansweredPackets--;
    }
    const wait = this.#waits.get(id);
    if (wait !== undefined && !wait.confirmed.has(info.name)) {
      const replicas = wait.confirmed.add(info.name).size;
      if (replicas >= wait.wanted) this.#waits.delete(id);
      env.emit({ type: 'write-confirmed', id, replicas });
    }
    if (this.#waits.size > 1) this.#startTurn(env);
    else if (this.#waits.size === 1) this.#sendRequests(env);
  }

  #queueRequests(env: StateEnv, wait: ReplicaWait): void {
    const { roster, selfSlot } = this.#view;
    for (const slot of roster.pickSome(wait.wanted + SPARE_MEMBERS, env.random, selfSlot)) {
      const info = roster.info(slot)!;
      const { name, nodeId } = info;
      if (wait.confirmed.has(name) || isGuest(info)) continue;
      const requests = this.#requests.get(nodeId) ?? { name, unsent: new Fifo(), unanswered: 0 };
      this.#requests.set(nodeId, requests);
      requests.unsent.push(wait);
    }
  }

  #sendRequests(env: StateEnv): void {
    const { roster } = this.#view;
    this.#mail.flush(env); // A request that overtakes its mail would start gossip.
    for (const [nodeId, requests] of this.#requests) {
      const info = roster.info(roster.slot(requests.name));
      if (info?.nodeId === nodeId) this.#fillWindow(env, info.peer, requests);
    }
  }

  #fillWindow(env: StateEnv, peer: Peer, requests: Requests): void {
    const isOpen = this.#channels.isOpen(peer);
    const window = isOpen ? CHANNEL_WINDOW : PACKET_WINDOW;
    const packetsMax = isOpen ? Infinity : PACKETS_MAX;
    while (requests.unanswered < window && this.#unansweredPackets < packetsMax) {
      const wait = requests.unsent.shift();
      if (wait === undefined) return;
      const { id } = wait;
      const row = this.#rowOf(wait);
      if (row === undefined || wait.confirmed.has(requests.name)) continue;
      if (this.#replica.completeness.isStale(row)) continue; // It would undo a deletion.
      if (!this.#waits.delete(id)) continue;
      this.#waits.set(id, wait);
      requests.unanswered++;
      if (!isOpen) this.#unansweredPackets++;
      const isOverdue = env.now - wait.startMs >= OVERDUE_MS;
      this.#send(env, peer, { type: 'replica-request', id, entry: row.entry }, isOverdue);
    }
  }

  /** Drops the message if the channel is full. The next round repeats the request. */
  #send(env: StateEnv, peer: Peer, message: ReplicaMessage, isOverdue: boolean): void {
    const channels = this.#channels;
    if (!channels.isOpen(peer)) {
      channels.post(env, peer, message, isOverdue ? 'overdue' : 'rare');
    } else if (channels.queuedBytes(peer) < QUEUED_BYTES_MAX) channels.send(env, peer, message);
  }

  #startTurn(env: StateEnv): void {
    if (!this.#isTurnStarted) env.after(0, Timer.ReplicaTurn);
    this.#isTurnStarted = true;
  }

  #scheduleRetry(env: StateEnv): void {
    if (this.#isRetryTimerSet) return;
    this.#isRetryTimerSet = true;
    env.after(this.#view.config.gossipIntervalMs / 2, Timer.ReplicaRetry);
  }

  #rowOf({ type, key }: ReplicaWait): EntryRow | undefined {
    const { table, ownNodeId } = this.#replica;
    return (type === 'map' ? table.map : table.stateOf(ownNodeId))?.rows.get(key);
  }
}

/** Asked in addition, so that a crashed member or a lost packet costs no further round. */
const SPARE_MEMBERS = 2;
/** Five rounds with the preset `lan`: loss rarely explains that. */
const OVERDUE_MS = 500;
/** Unanswered requests in a channel. With values of 200 bytes they fill a third of its window. */
const CHANNEL_WINDOW = 1024;
/** Unanswered packets to one member: they fit the smallest usual receive buffer, 208 kB. */
const PACKET_WINDOW = 64;
/** The same for all members together, so that pings find room in the send queue of the host. */
const PACKETS_MAX = 256;
/** Above the window of the channel, so that a flood of mail or events does not block requests. */
const QUEUED_BYTES_MAX = 1.5 * WINDOW_BYTES;
