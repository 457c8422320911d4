/**
 * Broadcasts new entries by gossip, in packets of their own, so that state and membership do not
 * delay each other. State and map share each packet fairly.
 *
 * Each entry is sent as often as a membership update, each time to other random members. If the
 * queue is full, anti-entropy brings the entry instead. So it does with a stale entry, because
 * gossip cannot say that its key may have been deleted.
 */
import { FairShare } from './fair-share.ts';
import { TransmitQueue } from '../../../membership/broadcasts/transmit-queue.ts';
import { Alarm, coverageMark, type ResourceUsage } from '../../../core/index.ts';
import { LeakyBucket } from '../../../core/limits/leaky-bucket.ts';
import { STATE_MESSAGE_BYTES } from '../wire/codec.ts';
import { transmitLimit } from '../../../membership/broadcasts/broadcast-queue.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import { Burst } from '../../../membership/contract/burst.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { MapCompleteness } from '../map/map-completeness.ts';
import { entryWithAge, type EntryRow } from '../table/entry-table.ts';

export class EntryBroadcast {
  /** Number of entries not broadcast because the queue was full. */
  droppedEntries = 0;
  readonly burst: Burst;
  readonly #view: FeatureView;
  readonly #completeness: MapCompleteness;
  readonly #stateQueue = new TransmitQueue<EntryRow>();
  readonly #mapQueue = new TransmitQueue<EntryRow>();
  readonly #fairShare = new FairShare();
  readonly #round = new Alarm(Timer.StateGossip);
  #nextRoundMs = 0;
  readonly #volume = new LeakyBucket(VOLUME_MS);
  #fullUntilMs = -Infinity;

  constructor(view: FeatureView, completeness: MapCompleteness) {
    this.#view = view;
    this.burst = new Burst(view, 1);
    this.#completeness = completeness;
  }

  resourceUsage(): ResourceUsage[] {
    return [
      { what: 'bytes of queued state', count: this.#stateQueue.bytes, countMax: QUEUE_BYTES_MAX },
      {
        what: 'bytes of queued map entries',
        count: this.#mapQueue.bytes,
        countMax: QUEUE_BYTES_MAX,
      },
    ];
  }

  /** Counts a new entry towards a burst. */
  noteNews(now: number, tableSize: number): void {
    const { config, progress, zones } = this.#view;
    // A first sync brings no news. Few syncs cross zones, so their relays have to forward.
    if (progress.isSyncing || zones !== undefined) return;
    const entries = config.gossipIntervalMs * BURST_ENTRIES_PER_MS;
    if (now >= this.#fullUntilMs && !this.#volume.overflows(now))
      this.burst.add(now, 1 / (entries + tableSize / ROWS_PER_BURST_ENTRY));
  }

  /**
   * Counts an entry that replaces another. Syncs may bring those without end, and only gossip has a
   * limit, so a large volume of them prevents a burst.
   */
  noteRewrite(now: number, bytes: number): void {
    this.#volume.add(now, bytes / VOLUME_BYTES_PER_MS);
  }

  /** Prevents a burst, because each sync would bring the same rejected entries again. */
  noteNoRoom(now: number): void {
    this.#fullUntilMs = now + FULL_INTERVALS * this.#view.config.compareIntervalMs;
  }

  /** The message that starts a burst is still forwarded, because it may be the only one. */
  mayForward(now: number): boolean {
    return !this.burst.holdsGossip(now) || this.burst.isStarting(now);
  }

  enqueue(env: StateEnv, row: EntryRow): void {
    const queue = this.#queueOf(row);
    queue.delete(row.id);
    if (queue.bytes + row.bytes > QUEUE_BYTES_MAX) {
      coverageMark('hot-data-full');
      this.droppedEntries++;
      return;
    }
    queue.push(row.id, row, row.bytes);
    this.startGossip(env);
  }

  dequeue(row: EntryRow): void {
    this.#queueOf(row).delete(row.id);
  }

  /** Starts the gossip timer, if this node is a member and the queue is not empty. */
  startGossip(env: StateEnv): void {
    if (this.#round.isSet || this.#queued === 0 || this.#view.selfSlot < 0) return;
    const waitMs = Math.max(0, this.#nextRoundMs - env.now);
    const batchingMs = env.random.float() * this.#view.config.gossipIntervalMs * BATCHING_SHARE;
    this.#round.set(env, waitMs + batchingMs);
  }

  sendRound(env: StateEnv): void {
    const { config, selfSlot } = this.#view;
    this.#round.handleTimer(env.now);
    if (this.#queued === 0 || selfSlot < 0) return;
    this.#nextRoundMs = env.now + config.gossipIntervalMs;
    this.#round.set(env, config.gossipIntervalMs);
    for (let packet = 0; packet < PACKETS_MAX && this.#queued > 0; packet++) this.#sendPacket(env);
    if (!this.burst.holdsGossip(env.now)) return;
    this.#stateQueue.clear();
    this.#mapQueue.clear();
  }

  get #queued(): number {
    return this.#stateQueue.size + this.#mapQueue.size;
  }

  #sendPacket(env: StateEnv): void {
    const slots = this.#view.pickNear(this.#view.config.gossipFanout, env.random);
    const entries = this.#takeRows(Math.max(1, slots.length)).map((row) =>
      entryWithAge(row, env.now),
    );
    if (entries.length > 0) this.#view.gossipTo(env, slots, { type: 'data-gossip', entries });
  }

  /** Takes the rows for one packet to this number of members. */
  #takeRows(recipients: number): EntryRow[] {
    const { config, roster } = this.#view;
    const limit = transmitLimit(config.transmitLambda, roster.live);
    const queues = [this.#stateQueue, this.#mapQueue];
    const taken: EntryRow[] = [];
    const packetRoom = config.packetBytesMax - STATE_MESSAGE_BYTES['data-gossip'];
    const room = Math.max(...queues.map((queue) => queue.roomFor(packetRoom)));
    const queuedBytes = queues.map(({ bytes }) => bytes);
    this.#fairShare.divide(room, queuedBytes, (kind, bytesMax) => {
      const rows = queues[kind]!.take(bytesMax, recipients, limit);
      taken.push(...rows);
      return rows.reduce((bytes, row) => bytes + row.bytes, 0);
    });
    return taken.filter((row) => !this.#completeness.isStale(row));
  }

  #queueOf({ entry }: EntryRow): TransmitQueue<EntryRow> {
    return entry.type === 'map' ? this.#mapQueue : this.#stateQueue;
  }
}

/** For more entries at once, syncs cost less than gossip: 8 with the default gossip interval. */
const BURST_ENTRIES_PER_MS = 0.04;
/** Syncs send old and new versions, and symbols. At 20 kB/s, that reaches the limit of gossip. */
const VOLUME_BYTES_PER_MS = 20;
/** The bucket holds 40 kB, which even a slow link can send several times over. */
const VOLUME_MS = 2000;
/** Sync intervals for which a node counts as full. Any sync before that renews it. */
const FULL_INTERVALS = 2;
/** A sync reads the whole table, so a large one takes more entries. */
const ROWS_PER_BURST_ENTRY = 128;
/** Content of a few seconds of gossip. Anti-entropy costs less for more than that. */
const QUEUE_BYTES_MAX = 128 * 1024;
/** With three members for each packet and five rounds a second: at most 80 kB/s. */
const PACKETS_MAX = 4;
/** Delays a round by up to a tenth of the interval, so that it has all entries written together. */
const BATCHING_SHARE = 0.1;
