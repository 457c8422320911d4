/**
 * Requesting side of a sync: sends a checksum and, if it differs, requests symbols until it knows
 * the entries that only one of the two nodes has. Then it sends and requests these entries. If they
 * are too many, both nodes send all entries.
 */
import { isSameChecksum } from '../reconcile/reconciliation-set.ts';
import { SymbolDecoder } from '../reconcile/symbol-decoder.ts';
import { symbolsWorthSending } from '../reconcile/symbol-plan.ts';
import { coverageMark, type Peer } from '../../../core/index.ts';
import type {
  StateEqual,
  StateChecksum,
  StateEntries,
  StateSymbols,
  MapStatus,
} from '../wire/messages.ts';
import type { StateEnv } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { compareEntries, keyIdOf, type Entry } from '../entries/entry.ts';
import { removeOldSessions, type SyncResponder } from './sync-responder.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { EntryRow } from '../table/entry-table.ts';
import type { SymbolPreparation } from './symbol-preparation.ts';

/** Result of a completed sync. */
export interface SyncOutcome {
  readonly peer: Peer;
  /** True if fewer entries have arrived than this node lacked, as after a lost packet. */
  readonly isPartial: boolean;
  /** True if it has ended with a page, which may also belong to another sync. */
  readonly hadPages: boolean;
  /** Number of entries that were new to this node. */
  readonly added: number;
  /** Undefined if the sync has ended before the differences were known. */
  readonly theirStatus: MapStatus | undefined;
}

export class SyncInitiator {
  readonly sessions = new Map<Peer, InitiatorSession>();
  /** Number of syncs that ended because of invalid symbols. */
  invalidSyncs = 0;
  readonly #view: FeatureView;
  readonly #replica: StateReplica;
  readonly #responder: SyncResponder;
  readonly #preparation: SymbolPreparation<SyncOutcome>;

  constructor(
    view: FeatureView,
    replica: StateReplica,
    responder: SyncResponder,
    preparation: SymbolPreparation<SyncOutcome>,
  ) {
    this.#view = view;
    this.#replica = replica;
    this.#responder = responder;
    this.#preparation = preparation;
  }

  /** @param byStream for a joining node, so that the checksum arrives after the member list */
  sendChecksum(env: StateEnv, to: Peer, byStream: boolean): void {
    removeOldSessions(this.sessions, env.now, INITIATOR_SESSIONS_MAX);
    this.sessions.delete(to);
    this.sessions.set(to, {
      activeMs: env.now,
      decoder: undefined,
      changes: 0,
      added: 0,
      lacking: 0,
      arrived: new Set(),
    });
    const { mapStatus, table } = this.#replica;
    const { checksum } = table.digests;
    const message: StateChecksum = { type: 'data-compare', checksum, mapStatus };
    if (byStream) env.sendReliably(to, message, this.#view.nextSeq(), 'bulk');
    else env.send(to, message);
  }

  /** Time since the checksum was sent to this member; undefined once it has replied. */
  waitedMs(now: number, peer: Peer): number | undefined {
    const session = this.sessions.get(peer);
    return session === undefined || session.decoder ? undefined : now - session.activeMs;
  }

  handleEqual(from: Peer, { checksum, mapStatus }: StateEqual): SyncOutcome | undefined {
    const { table } = this.#replica;
    const isSame = isSameChecksum(checksum, table.digests.checksum);
    if (isSame) this.#replica.markShared(from);
    return this.sessions.delete(from)
      ? { peer: from, isPartial: false, hadPages: false, added: 0, theirStatus: mapStatus }
      : undefined;
  }

  handleSymbols(env: StateEnv, from: Peer, message: StateSymbols): SyncOutcome | undefined {
    const session = this.sessions.get(from);
    if (session === undefined) return undefined;
    const { bytes, changes, digests } = this.#replica.table;
    if (session.decoder === undefined) {
      if (message.symbols.from > 0) return undefined; // They belong to an earlier sync.
      session.decoder = new SymbolDecoder(digests, message.salt, symbolsWorthSending(bytes));
      session.changes = changes;
    }
    const { decoder } = session;
    const isSameSync = decoder.saltKey.every((word, i) => word === message.salt[i]);
    if (!isSameSync || decoder.state !== 'more') return undefined;
    const useSymbols = (later: StateEnv): SyncOutcome | undefined =>
      this.sessions.get(from) === session
        ? this.#useSymbols(later, from, session, decoder, message)
        : undefined;
    if (decoder.isHopeless(message.symbols)) return useSymbols(env);
    return this.#preparation.run(env, from, decoder, useSymbols);
  }

  #useSymbols(
    env: StateEnv,
    from: Peer,
    session: InitiatorSession,
    decoder: SymbolDecoder,
    message: StateSymbols,
  ): SyncOutcome | undefined {
    switch (decoder.addSymbols(message.symbols)) {
      case 'more':
        env.send(from, { type: 'data-ask', symbolsEnd: decoder.symbolsWanted, ids: [] });
        return undefined;
      case 'done':
        return this.#exchangeDifference(env, from, session, message.mapStatus);
      case 'exhausted':
        session.lacking = message.entryCount - this.#replica.table.digests.size;
        this.#sendAllEntries(env, from, message.mapStatus);
        return undefined;
      case 'invalid':
        this.invalidSyncs++;
        this.sessions.delete(from);
        return undefined;
    }
  }

  /** @param added number of entries on this page that were new to this node */
  handleEntries(
    env: StateEnv,
    from: Peer,
    { entries, last, mapStatus: theirStatus }: StateEntries,
    added: number,
  ): SyncOutcome | undefined {
    const session = this.sessions.get(from);
    if (session?.decoder === undefined) return undefined;
    session.added += added;
    for (const entry of entries)
      if (session.arrived.size < session.lacking && !this.#hadAtStart(session, entry))
        session.arrived.add(keyIdOf(entry));
    session.activeMs = env.now;
    this.sessions.delete(from);
    if (!last) {
      this.sessions.set(from, session); // The oldest session stays the first one.
      return undefined;
    }
    const outcome = { peer: from, hadPages: true, added: session.added };
    // A page of an earlier sync. Stale entries have not been checked yet.
    if (session.decoder.state === 'more')
      return { ...outcome, isPartial: true, theirStatus: undefined };
    return { ...outcome, isPartial: session.arrived.size < session.lacking, theirStatus };
  }

  /** Such an entry comes from a concurrent sync that the other side has started. */
  #hadAtStart({ changes }: InitiatorSession, entry: Entry): boolean {
    const row = this.#replica.table.rowOf(entry);
    return row !== undefined && row.change <= changes && compareEntries(row.entry, entry) === 0;
  }

  #exchangeDifference(
    env: StateEnv,
    to: Peer,
    session: InitiatorSession,
    theirStatus: MapStatus,
  ): SyncOutcome | undefined {
    const { changes, decoder } = session;
    const { onlyHere, onlyThereIds: ids } = decoder!.difference!;
    const { completeness, table } = this.#replica;
    const rows: EntryRow[] = [];
    for (const slot of onlyHere) {
      const row = table.digests.at(slot);
      if (row === undefined) continue; // Removed since the sync started.
      if (theirStatus === 'whole' && completeness.isStale(row)) this.#replica.dropStale(env, row);
      else rows.push(row);
    }
    this.#replica.markShared(to, changes, new Set(rows));
    if (rows.length > 0) this.#responder.sendEntries(env, to, rows);
    if (ids.length === 0) {
      this.sessions.delete(to);
      return { peer: to, isPartial: false, hadPages: false, added: 0, theirStatus };
    }
    session.lacking = ids.length;
    const request = { type: 'data-ask', symbolsEnd: 0, ids } as const;
    if (ids.length <= IDS_PER_PACKET) env.send(to, request);
    else env.sendReliably(to, request, this.#view.nextSeq(), 'bulk');
    return undefined;
  }

  #sendAllEntries(env: StateEnv, to: Peer, theirStatus: MapStatus): void {
    coverageMark('data-all');
    const { completeness, table } = this.#replica;
    if (theirStatus === 'whole') {
      for (const row of table.map.rows.values()) {
        if (completeness.isStale(row)) this.#replica.dropStale(env, row);
      }
    }
    this.#responder.sendEntries(env, to, [...table.rows()], true);
  }
}

interface InitiatorSession {
  /** Time of the start, or of the last page. */
  activeMs: number;
  /** Undefined until symbols arrive. */
  decoder: SymbolDecoder | undefined;
  /** Changes of the table when the decoder was created. */
  changes: number;
  added: number;
  /** Minimum number of keys that must arrive. */
  lacking: number;
  /** Keys count only once. If both sides sync at the same time, each page comes twice. */
  readonly arrived: Set<string>;
}

/** A node syncs with one member at a time, and with each joining node that it serves. */
export const INITIATOR_SESSIONS_MAX = 64;
/** An id has four bytes, so this many fit into a packet. */
const IDS_PER_PACKET = 256;
