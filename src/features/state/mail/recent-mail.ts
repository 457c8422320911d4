/**
 * Receives mail, and keeps the last entries of each writer that nobody has gossiped. This node is
 * one of those writers.
 *
 * If a writer fails or loses a channel, a member may lack its last mail. Then the receivers gossip
 * that mail after all, and sync.
 */
import { BoundedMap, coverageMark, type NodeId, type Peer } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { Member } from '../../../membership/contract/events.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { STALL_MS } from '../../channel/way.ts';
import { lengthOf, MAILED_BYTES_MAX } from '../entries/value.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { AntiEntropy } from '../sync/anti-entropy.ts';
import type { EntryRow } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { MailMessage } from '../wire/mail-messages.ts';

export class RecentMail {
  readonly #view: FeatureView;
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  readonly #byWriter = new BoundedMap<NodeId, Mailed>(WRITERS_MAX);

  constructor(view: FeatureView, replica: StateReplica, antiEntropy: AntiEntropy) {
    this.#view = view;
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
  }

  handleMessage(env: StateEnv, from: Peer, message: MailMessage): void {
    const { roster } = this.#view;
    const slot = roster.slotOfPeer(from);
    const writer = roster.info(slot)?.nodeId;
    if (writer === undefined) return;
    if (message.type === 'data-missed') return this.gossip(env, writer);
    const needsGossip = !message.isForAll || roster.status(slot) !== 'alive';
    for (const { entry, bytes } of message.items) {
      // Nobody knows whether the others can fetch a value that isn't in the parcel.
      const shouldBroadcast = needsGossip || lengthOf(entry.value) > MAILED_BYTES_MAX;
      const result = this.#replica.applyEntry(env, entry, { from, shouldBroadcast }, bytes);
      this.#antiEntropy.handleNews(env, result);
      const row = result === 'new' && !needsGossip ? this.#replica.table.rowOf(entry) : undefined;
      if (row !== undefined) this.add(writer, row, env.now);
    }
  }

  handleMemberChange(env: StateEnv, before: Member, after: Member | undefined): void {
    const status = after?.nodeId === before.nodeId ? after.status : undefined;
    if (status === 'alive') return;
    // A member that leaves has asked for gossip itself, if that was needed.
    if (status !== 'left') this.gossip(env, before.nodeId);
    else if (this.#take(before.nodeId, env.now).length > 0) this.#antiEntropy.syncNow(env);
  }

  add(writer: NodeId, row: EntryRow, now: number): void {
    let mailed = this.#byWriter.get(writer);
    if (mailed === undefined) this.#byWriter.set(writer, (mailed = { rows: new Fifo(), atMs: 0 }));
    mailed.atMs = now;
    mailed.rows.push(row);
    if (mailed.rows.length > RECENT_ROWS_MAX) mailed.rows.shift();
    this.#antiEntropy.noteMail();
  }

  gossip(env: StateEnv, writer: NodeId): void {
    const rows = this.#take(writer, env.now);
    if (rows.length === 0) return;
    coverageMark('mail-gossiped');
    for (const row of rows) this.#replica.broadcast.enqueue(env, row);
    this.#antiEntropy.syncNow(env);
  }

  /** Forgets a writer. Returns the rows that may not have reached all members. */
  #take(writer: NodeId, now: number): EntryRow[] {
    const mailed = this.#byWriter.get(writer);
    this.#byWriter.delete(writer);
    if (mailed === undefined || now > mailed.atMs + DETECTION_MS) return [];
    const rows = mailed.rows.clear();
    return rows.filter(({ change, writtenMs }) => change > 0 && writtenMs >= mailed.atMs - LAG_MS);
  }
}

interface Mailed {
  readonly rows: Fifo<EntryRow>;
  /** Time of the last one. */
  atMs: number;
}

/** Gossip carries this many rows in a second. Anti-entropy brings the earlier ones. */
export const RECENT_ROWS_MAX = 256;
/** Twice the members of a cluster with mail. */
const WRITERS_MAX = 64;
/** The last mail of a writer counts this long. Each preset suspects a crashed writer sooner. */
export const DETECTION_MS = 30_000;
/** Writes this long before the last mail count too. A channel notices a silent receiver sooner. */
const LAG_MS = 2.5 * STALL_MS;
