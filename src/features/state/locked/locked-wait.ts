/** Who must still get a write under a lock: the leader and most witnesses, all in one term. */
import type { NodeId, Peer } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { LockRoles, Route } from '../../kit/lock-cover.ts';
import type { Entry } from '../entries/entry.ts';
import type { EntryRow } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { LockedAck, LockedWrite } from '../wire/locked-messages.ts';
import { knowsWriteMessages, type ReplicaRequest } from '../wire/replica-messages.ts';
import type { Witness } from './witness.ts';
import type { Witnesses } from './witnesses.ts';

/** What a node holds at the time of a write. */
export interface HeldLocks {
  /** See `LockedWrite`. */
  readonly scopes: readonly number[];
  /** The calls whose functions make the write. It fails if one of them loses its lease. */
  readonly calls: readonly number[];
  readonly hasJob: boolean;
  /** True if it seems to belong to none of them. It may still be work that one has passed on. */
  readonly isOutside: boolean;
}

export interface LockedParts {
  readonly view: FeatureView;
  readonly witness: Witness;
  readonly witnesses: Witnesses;
  readonly locks: () => LockRoles;
}

export class LockedWait {
  readonly #parts: LockedParts;
  readonly #held: HeldLocks;
  readonly #startMs: number;
  #term = 0;
  #leader: NodeId | undefined;
  /** The witnesses that have confirmed in this term. */
  #confirmed: NodeId[] = [];
  /** Those of them that were asked with a plain request, because they may run 0.8. */
  readonly #plainlyAsked: NodeId[] = [];

  constructor(parts: LockedParts, held: HeldLocks, now: number) {
    this.#parts = parts;
    this.#held = held;
    this.#startMs = now;
  }

  isLost(env: StateEnv): boolean {
    return this.#held.calls.some((call) => !this.#parts.locks().holds(env, call));
  }

  /** Returns undefined between two leaders. */
  missing(env: StateEnv, id: number, { entry }: EntryRow): Peer[] | undefined {
    const { locks, view, witness, witnesses } = this.#parts;
    // A lost lock must stop counting, or no write would end on the small side of a partition.
    const { hasJob, isOutside } = this.#held;
    if (!hasJob && !locks().holds(env)) return [];
    if (isOutside && env.now - this.#startMs >= OUTSIDE_MS) return [];
    const leadership = locks().leadership(env);
    if (leadership?.coversMap !== true) return leadership && [];
    const { leader, term } = leadership;
    if (term !== this.#term)
      [this.#term, this.#leader, this.#confirmed] = [term, leader.nodeId, []];
    const isDone = ({ nodeId }: Route): boolean => this.#confirmed.includes(nodeId);
    const own = view.self.info.nodeId;
    if (!this.#confirmed.includes(own))
      this.#confirm(own, witness.accept(own, this.#of(id, entry)));
    const others = witnesses
      .missing(leadership, isDone)
      .filter((one) => one.nodeId !== leader.nodeId);
    const needsLeader = !isDone(leader);
    const missing = needsLeader ? [leader, ...others] : others;
    if (missing.some(({ nodeId }) => nodeId === own)) return undefined;
    return missing.map(({ address, nodeId }) => view.book.peer(address, nodeId));
  }

  /** True if the confirmations of the missing members will also count as enough replicas. */
  areKeepers(missing: readonly Peer[], replicas = 1): boolean {
    const { view } = this.#parts;
    const isKeeper = (peer: Peer): boolean =>
      view.isOtherMember(peer) && !isGuest(view.infoOf(peer)!);
    return replicas <= 1 && missing.length > 0 && missing.every(isKeeper);
  }

  requestTo(env: StateEnv, peer: Peer, plain: ReplicaRequest): ReplicaRequest | LockedWrite {
    const { view } = this.#parts;
    const nodeId = view.book.nodeIdOf(peer);
    if (nodeId === this.#leader || knowsWriteMessages(env, view, peer))
      return this.#of(plain.id, plain.entry);
    if (!this.#plainlyAsked.includes(nodeId)) this.#plainlyAsked.push(nodeId);
    return plain;
  }

  /** @param ack undefined for the reply to a plain request */
  handleAck(from: Peer, ack: LockedAck | undefined): void {
    const nodeId = this.#parts.view.book.nodeIdOf(from);
    if (ack !== undefined) this.#confirm(nodeId, ack);
    else if (nodeId !== this.#leader && this.#plainlyAsked.includes(nodeId))
      this.#confirmed.push(nodeId);
  }

  #confirm(nodeId: NodeId, ack: LockedAck | undefined): void {
    if (ack?.term === this.#term && (ack.isLogged || nodeId !== this.#leader))
      this.#confirmed.push(nodeId);
  }

  #of(id: number, entry: Entry): LockedWrite {
    return { type: 'locked-write', id, term: this.#term, scopes: this.#held.scopes, entry };
  }
}

/** As long as a default lease. A longer one, or a job, must not stall the rest of its process. */
const OUTSIDE_MS = 10_000;
