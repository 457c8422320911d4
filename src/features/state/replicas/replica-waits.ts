/** Sends written entries directly to other members, until enough of them have confirmed. */
import { compareEntries, type Entry } from '../entry.ts';
import type { Peer } from '../../../core/index.ts';
import { type StateEnv, Timer } from '../env.ts';
import type { MembershipView } from '../../../membership/members/membership-view.ts';
import type { ReplicaAck, ReplicaRequest } from './messages.ts';
import type { StateReplica } from '../state-replica.ts';

interface ReplicaWait {
  readonly type: Entry['type'];
  readonly key: string;
  readonly wanted: number;
  /** Names of members. */
  readonly confirmed: Set<string>;
}

export class ReplicaWaits {
  readonly #view: MembershipView;
  readonly #replica: StateReplica;
  readonly #waits = new Map<number, ReplicaWait>();
  #lastId = 0;

  constructor(view: MembershipView, replica: StateReplica) {
    this.#view = view;
    this.#replica = replica;
  }

  /**
   * Waits for the current entry of a key of own state or of the map. Returns the id in the events
   * `write-confirmed`, or undefined if there is no entry.
   */
  start(env: StateEnv, type: Entry['type'], key: string, wanted: number): number | undefined {
    const wait = { type, key, wanted, confirmed: new Set<string>() };
    if (this.#entryOf(wait) === undefined) return undefined;
    this.#waits.set(++this.#lastId, wait);
    this.sendRequests(env, this.#lastId);
    return this.#lastId;
  }

  cancel(id: number): void {
    this.#waits.delete(id);
  }

  sendRequests(env: StateEnv, id: number): void {
    const wait = this.#waits.get(id);
    const entry = wait && this.#entryOf(wait);
    if (wait === undefined || entry === undefined) return;
    const { roster, selfSlot, config } = this.#view;
    for (const slot of roster.pickSome(wait.wanted + SPARE_MEMBERS, env.random, selfSlot)) {
      const { name, peer } = roster.info(slot)!;
      if (!wait.confirmed.has(name)) env.send(peer, { type: 'replica-request', id, entry });
    }
    env.after(config.gossipIntervalMs / 2, Timer.ReplicaRetry, id);
  }

  /** Call after the entry was applied. A large value is confirmed in a later round. */
  handleRequest(env: StateEnv, from: Peer, { id, entry }: ReplicaRequest): void {
    const { table, visible } = this.#replica;
    const row = table.rowOf(entry);
    const isComplete = visible.entryOf(row) !== undefined;
    const held = row?.entry.value === undefined ? row?.entry : isComplete && row.visible;
    if (held && compareEntries(held, entry) >= 0) env.send(from, { type: 'replica-ack', id });
  }

  handleAck(env: StateEnv, from: Peer, { id }: ReplicaAck): void {
    const { roster } = this.#view;
    const wait = this.#waits.get(id);
    const name = roster.info(roster.slotOfPeer(from))?.name;
    if (wait === undefined || name === undefined || wait.confirmed.has(name)) return;
    const replicas = wait.confirmed.add(name).size;
    if (replicas >= wait.wanted) this.#waits.delete(id);
    env.emit({ type: 'write-confirmed', id, replicas });
  }

  #entryOf({ type, key }: ReplicaWait): Entry | undefined {
    const { table, ownNodeId } = this.#replica;
    return (type === 'map' ? table.map : table.stateOf(ownNodeId))?.rows.get(key)?.entry;
  }
}

/** Asked in addition, so that a crashed member or a lost packet costs no further round. */
const SPARE_MEMBERS = 2;
