/**
 * Replying side of a sync: compares the checksum, sends symbols of the local entries as long as the
 * initiator requests more, and then the entries that the initiator lacks.
 */
import { RateLimit, ENVELOPE_BYTES, coverageMark, STREAM_BYTES_MAX } from '../../../core/index.ts';
import type { Peer } from '../../../core/index.ts';
import { randomSaltKey } from '../reconcile/salt.ts';
import { isSameChecksum } from '../reconcile/reconciliation-set.ts';
import { SymbolEncoder } from '../reconcile/symbol-encoder.ts';
import { SYMBOLS_FIRST } from '../reconcile/symbol-plan.ts';
import { ListPages } from '../../../membership/wire/pages.ts';
import { entryBytes, STATE_MESSAGE_BYTES, stateCodec } from '../wire/codec.ts';
import type { StateRequest, StateChecksum, StateEntries, StateSymbols } from '../wire/messages.ts';
import type { StateEnv } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { SymbolPreparation } from './symbol-preparation.ts';
import { entryWithAge, ROW_BYTES, type EntryRow } from '../table/entry-table.ts';

export class SyncResponder {
  readonly sessions = new Map<Peer, ResponderSession>();
  readonly #replyLimit = new RateLimit(REPLIES_MAX * FULL_COST, REPLY_WINDOW_MS);
  readonly #view: FeatureView;
  readonly #replica: StateReplica;
  readonly #preparation: SymbolPreparation<unknown>;

  constructor(view: FeatureView, replica: StateReplica, preparation: SymbolPreparation<unknown>) {
    this.#view = view;
    this.#replica = replica;
    this.#preparation = preparation;
  }

  /** Number of times that `mayReply` has returned false. */
  get rejectedCount(): number {
    return this.#replyLimit.rejected;
  }

  /**
   * Limits the replies that may cost much more than the request. A whole crowd may sync with
   * the same seed or lock leader, so members are only charged for the size of the data.
   */
  mayReply(now: number, to: Peer): boolean {
    const cost = this.#view.isOtherMember(to) ? this.#cost : FULL_COST;
    return this.#replyLimit.allow(now, cost);
  }

  handleChecksum(env: StateEnv, from: Peer, { checksum }: StateChecksum): void {
    const { mapStatus, table } = this.#replica;
    if (isSameChecksum(checksum, table.digests.checksum)) {
      this.#replica.markShared(from);
      env.send(from, { type: 'data-agree', checksum, mapStatus });
      return;
    }
    if (!this.mayReply(env.now, from)) return;
    coverageMark('data-differ');
    removeOldSessions(this.sessions, env.now, this.#sessionsMax);
    const encoder = new SymbolEncoder(table.digests, randomSaltKey(env.random));
    const count = firstSymbolCount(this.sessions.get(from), env.now);
    this.sessions.delete(from);
    const session = { activeMs: env.now, encoder };
    this.sessions.set(from, session);
    this.#preparation.run(env, from, encoder, (later) => {
      if (this.sessions.get(from) === session) this.#sendSymbols(later, from, encoder, count);
      return undefined;
    });
  }

  handleRequest(env: StateEnv, from: Peer, { ids, symbolsEnd }: StateRequest): void {
    const encoder = this.sessions.get(from)?.encoder;
    if (encoder === undefined) return;
    if (symbolsEnd > encoder.made) {
      const end = Math.min(symbolsEnd, encoder.made + SYMBOLS_PER_MESSAGE_MAX);
      this.#sendSymbols(env, from, encoder, end);
    }
    if (symbolsEnd > 0) return;
    const slots = encoder.slotsOf(ids);
    // The ids have the salt of an earlier sync. An empty page would say that the entries are gone.
    if (slots.length === 0) return;
    this.sessions.delete(from);
    const rows = slots.map((slot) => this.#replica.table.digests.at(slot));
    this.sendEntries(
      env,
      from,
      rows.filter((row) => row !== undefined),
    );
  }

  /**
   * Sends entries: a few by packet, the smallest first, and otherwise by stream. Without entries,
   * it sends an empty page, because the last page ends the sync. `wantsReply`: see `StateEntries`.
   */
  sendEntries(env: StateEnv, to: Peer, rows: readonly EntryRow[], wantsReply = false): void {
    const { table } = this.#replica;
    let bytes = 0;
    for (const row of rows) bytes += row.bytes;
    const packetRoom = this.#view.config.packetBytesMax - STATE_MESSAGE_BYTES['data-page'];
    // Large entries may leave half of a packet unused.
    const byPacket = !wantsReply && 2 * bytes <= PACKETS_MAX * packetRoom;
    const bySize = (a: EntryRow, b: EntryRow): number => a.bytes - b.bytes || a.id - b.id;
    const pages = new ListPages(byPacket ? [...rows].sort(bySize) : rows, {
      bytesMax: byPacket ? packetRoom : STREAM_ENTRY_BYTES - this.#view.config.signedBytes,
      read: (row, now) => (table.rowOf(row.entry) === row ? entryWithAge(row, now) : undefined),
      bytesOf: entryBytes,
      toMessage: (entries, last): StateEntries => {
        return { type: 'data-page', entries, last, wantsReply, mapStatus: this.#replica.mapStatus };
      },
    });
    if (!byPacket) this.#view.streamSender.send(env, to, 'data-page', pages);
    else while (!pages.isDone) env.send(to, pages.next(env.now));
  }

  /** Cost of a reply or a session, from 1 to `FULL_COST`. */
  get #cost(): number {
    const { bytes, size, tombstoneBytes } = this.#replica.table;
    const encodedBytes = bytes + tombstoneBytes - size * ROW_BYTES;
    return Math.min(1 + Math.floor(encodedBytes / COST_BYTES), FULL_COST);
  }

  /** More if there are few entries, because a crowd would otherwise evict its own sessions. */
  get #sessionsMax(): number {
    return Math.min(Math.floor((SESSIONS_MIN * FULL_COST) / this.#cost), RESPONDER_SESSIONS_MAX);
  }

  #sendSymbols(env: StateEnv, to: Peer, encoder: SymbolEncoder, end: number): void {
    const message: StateSymbols = {
      type: 'data-symbols',
      mapStatus: this.#replica.mapStatus,
      salt: encoder.salt.key,
      entryCount: encoder.setSize,
      symbols: encoder.symbols(encoder.made, end),
    };
    if (stateCodec.sizeOf(message) <= this.#view.config.packetBytesMax) env.send(to, message);
    else env.sendReliably(to, message, this.#view.nextSeq(), 'bulk');
  }
}

interface ResponderSession {
  /** Time of the request. */
  readonly activeMs: number;
  readonly encoder: SymbolEncoder;
}

/**
 * A member that joins or leaves repeats its sync, because packets may be lost. If round trips are
 * slow, no attempt has time for several of them. So each starts with as many symbols as the last.
 */
function firstSymbolCount(last: ResponderSession | undefined, now: number): number {
  if (last === undefined || now - last.activeMs >= REPEAT_MS_MAX) return SYMBOLS_FIRST;
  return Math.min(Math.max(SYMBOLS_FIRST, last.encoder.made), SYMBOLS_PER_MESSAGE_MAX);
}

/** Ends old sessions. Ends further ones if there is no room for a new session. */
export function removeOldSessions(
  sessions: Map<Peer, { readonly activeMs: number }>,
  now: number,
  sessionsMax: number,
): void {
  for (const [peer, { activeMs }] of sessions) {
    if (now - activeMs <= SESSION_MS && sessions.size < sessionsMax) return;
    sessions.delete(peer);
  }
}

/** A sync that follows another within this time counts as its repetition. */
const REPEAT_MS_MAX = 1000;
/** Time without a message after which a session has failed. */
const SESSION_MS = 60_000;
/** Each takes 40 bytes for each entry: 2.6 MB with 65,536 entries. */
const SESSIONS_MIN = 16;
/** As many as a seed admits at a time. */
export const RESPONDER_SESSIONS_MAX = 1024;
/** Usually a node gets one request in each sync interval, but more after a partition. */
const REPLIES_MAX = 64;
/** Long enough to admit a thousand new members that have waited for this node's own first sync. */
const REPLY_WINDOW_MS = 2000;
/** One unit of cost for this many bytes of encoded entries, up to `FULL_COST` at 1 MiB. */
const COST_BYTES = 8192;
const FULL_COST = 128;
/** With at most 29 bytes for each symbol. */
const SYMBOLS_PER_MESSAGE_MAX = Math.floor(
  (STREAM_BYTES_MAX - ENVELOPE_BYTES - STATE_MESSAGE_BYTES['data-symbols']) / 29,
);
const STREAM_ENTRY_BYTES = STREAM_BYTES_MAX - ENVELOPE_BYTES - STATE_MESSAGE_BYTES['data-page'];
/** For more packets, a stream costs less than repeating the lost ones. */
export const PACKETS_MAX = 8;
