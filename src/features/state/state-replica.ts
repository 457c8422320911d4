/**
 * The entries that a node has: its own state, the state of other members, and the shared map.
 *
 * A node writes only its own state; all nodes write the map. A new entry is stored, broadcast,
 * reported to the application and, for own state and the map, saved. An entry from another node is
 * rejected if its owner is unknown, its stamp is in the future, or there is no room.
 */
import { compareEntries, type Entry, type MapEntry, type StateEntry } from './entry.ts';
import { isInline, type HeldValue, type Value } from './value.ts';
import { ReportLimit, coverageMark, isContent, UsageError } from '../../core/index.ts';
import type { LogRecord, NodeId, Peer } from '../../core/index.ts';
import type { MapStatus } from './messages.ts';
import type { StateEnv } from './env.ts';
import type { ProcessSharedData } from '../../membership/process-shared-data.ts';
import { isReserved } from '../../membership/wire/tags.ts';
import type { MembershipView } from '../../membership/members/membership-view.ts';
import { ClockSkewReports } from './map/clock-skew-reports.ts';
import { AvailableValues, referenceOf } from './large-values/available-values.ts';
import { OwnerNames } from './owner-names.ts';
import { MapClock } from './map/map-clock.ts';
import { MapCompleteness } from './map/map-completeness.ts';
import { encodeDropped, encodeEntry, encodeMapStatus, loadState } from './saved-entries.ts';
import { RejectedStamps } from './map/rejected-stamps.ts';
import { EntryBroadcast } from './entry-broadcast.ts';
import { EntryTable, type EntryRow } from './entry-table.ts';
import { adoptedEntry, restoredEntry, revalidatedEntry, signedEntry } from './signed-entries.ts';

export class StateReplica {
  readonly table: EntryTable;
  readonly owners: OwnerNames;
  readonly broadcast: EntryBroadcast;
  readonly visible: AvailableValues;
  readonly completeness = new MapCompleteness();
  readonly clockSkew: ClockSkewReports;
  readonly rejectedStamps = new RejectedStamps();
  /** Number of rejected entries by reason. */
  readonly rejected: Record<string, number> = {};
  /** Number of writes to own state so far. */
  version = 0;
  /** Time at which this node restored its saved entries. */
  restoredMs = 0;
  readonly #view: MembershipView;
  readonly #mail: Mail;
  readonly #mapClock: MapClock;
  readonly #noRoomReports = new ReportLimit(NO_ROOM_REPORT_MS);
  /** Wall clock minus steady clock. */
  #clockOffsetMs = 0;
  #joinedMs = -Infinity;
  /** Time at which the restored map becomes stale, if this node has not joined by then. */
  #staleAtMs = Infinity;

  constructor(view: MembershipView, shared: ProcessSharedData, mail: Mail) {
    this.#view = view;
    this.#mail = mail;
    this.#mapClock = new MapClock(view);
    this.table = new EntryTable(shared.crypto, view.config);
    this.owners = new OwnerNames(view);
    this.broadcast = new EntryBroadcast(view);
    this.visible = new AvailableValues(view, shared, this.owners);
    this.clockSkew = new ClockSkewReports(view, this.owners, shared);
  }

  get ownNodeId(): NodeId {
    return this.#view.self.info.nodeId;
  }

  /** Completeness of this node's map. */
  get mapStatus(): MapStatus {
    return this.completeness.status;
  }

  /**
   * Restores the entries that this node saved before a restart.
   *
   * @param absentMs time since this node last ran
   */
  restore(env: StateEnv, records: readonly LogRecord[], absentMs: number): void {
    this.#clockOffsetMs = env.wallMs - env.now;
    const { tombstoneMs } = this.#view.config;
    const { map, mapStatus, state } = loadState(records, env.wallMs);
    for (const record of records) {
      if (isContent(record)) this.visible.largeValues.put(env, record, true);
    }
    for (const entry of map.flatMap((saved) => restoredEntry(env, saved, this.#view) ?? [])) {
      this.#mapClock.update(entry.stamp);
      if (entry.ageMs > tombstoneMs) continue;
      this.visible.restoreEntry(env, this.table.put(entry, env.now));
      this.#dropExcessTombstones(env, entry);
    }
    this.completeness.restore(mapStatus, absentMs > tombstoneMs, this.table.map.rows.values());
    this.completeness.saveStatus(env);
    // The new instance counts its versions from 1, and needs no tombstones of the previous one.
    for (const entry of state) {
      if (entry.value === undefined) continue;
      const ownEntry = { ...entry, owner: this.ownNodeId, version: ++this.version };
      this.visible.restoreEntry(
        env,
        this.table.put(signedEntry(ownEntry, this.#view.self.signer), env.now),
      );
    }
    this.restoredMs = env.now;
    this.#staleAtMs = env.now + tombstoneMs - absentMs;
  }

  /** Records that restore all saved entries. */
  *snapshot(): Generator<LogRecord> {
    for (const row of this.table.rows()) {
      if (!this.visible.isSaved(row.entry)) continue;
      // Until its large value has arrived, the newest entry does not replace the one before.
      const { entry, visible = entry } = row;
      if (visible !== entry) yield* this.#recordsOf(visible, row.writtenMs);
      yield* this.#recordsOf(entry, row.writtenMs);
    }
    if (this.mapStatus !== 'fresh') yield encodeMapStatus(this.mapStatus);
  }

  /** Marks the map as stale if the join took too long, and broadcasts the own state. */
  handleJoined(env: StateEnv): void {
    if (env.now > this.#staleAtMs) this.markMapStale(env);
    this.#staleAtMs = Infinity;
    this.#joinedMs = env.now;
    for (const row of this.table.stateOf(this.ownNodeId)?.rows.values() ?? []) {
      this.broadcast.enqueue(env, row);
    }
    this.broadcast.startGossip(env);
  }

  /**
   * Writes a key of own state, or deletes it.
   *
   * @throws UsageError DATA_FULL
   */
  writeState(env: StateEnv, key: string, value: Value | undefined): void {
    const entry = this.#nextStateEntry(key, value);
    this.#checkRoom(entry);
    this.version = entry.version;
    this.#storeEntry(env, entry, env.self);
  }

  /**
   * Writes a key of the map, or deletes it.
   *
   * @throws UsageError DATA_FULL
   */
  writeMap(env: StateEnv, key: string, value: Value | undefined): void {
    const stamp = this.#mapClock.next(env);
    const entry = signedEntry({ type: 'map', key, stamp, value, ageMs: 0 }, this.#view.self.signer);
    this.#checkRoom(entry);
    this.#storeEntry(env, entry, env.self);
  }

  stateHasRoom(key: string, value: Value | undefined): boolean {
    const entry = this.#nextStateEntry(key, value);
    return this.table.exceededLimit(entry, this.ownNodeId) === undefined;
  }

  /** Also false if the role of this node does not allow the write. */
  mapHasRoom(key: string, value: Value | undefined): boolean {
    const stamp = { wallMs: 0, count: 0, by: this.ownNodeId };
    const entry = adoptedEntry({ type: 'map', key, stamp, value, ageMs: 0 }, this.#view);
    return entry !== undefined && this.table.exceededLimit(entry, this.ownNodeId) === undefined;
  }

  /**
   * Applies entries that a member sent in a sync. Returns the number of new ones.
   *
   * @param theirStatus completeness of the sender's map
   */
  applyEntries(
    env: StateEnv,
    entries: readonly Entry[],
    from: Peer,
    mayBroadcast: boolean,
    theirStatus: MapStatus,
  ): number {
    const shouldBroadcast = mayBroadcast && env.now - this.#joinedMs >= JOINING_MS;
    let added = 0;
    for (const entry of entries) {
      const isStale = theirStatus === 'doubtful' && entry.type === 'map';
      if (isStale && this.mapStatus === 'whole') continue; // The sender checks these itself.
      if (this.applyEntry(env, entry, from, shouldBroadcast) !== 'new') continue;
      added++;
      if (isStale) this.completeness.markStale([this.table.rowOf(entry) as EntryRow]);
    }
    this.completeness.saveStatus(env);
    return added;
  }

  /** Applies an entry from another node, if it is newer than the known one. */
  applyEntry(env: StateEnv, entry: Entry, from: Peer, shouldBroadcast: boolean): ApplyResult {
    const known = this.table.rowOf(entry);
    const order = known === undefined ? 1 : compareEntries(entry, known.entry);
    if (known !== undefined && order === 0) {
      this.table.backdateDeletion(known, env.now - entry.ageMs);
    }
    if (order <= 0) return 'old';
    const rejection = this.#rejectionOf(env, entry, known);
    if (rejection === undefined) {
      if (entry.type === 'map') {
        this.#mapClock.update(entry.stamp);
        if (known !== undefined && this.#isOlderThanOwn(entry, known as EntryRow<MapEntry>)) {
          coverageMark('rejected-write-replaced');
          const stamp = this.#mapClock.next(env);
          this.#replaceStamp(env, { ...(known.entry as MapEntry), stamp });
          return 'old';
        }
      }
      this.#storeEntry(env, entry, from, shouldBroadcast);
      return 'new';
    }
    const reason = `data-${rejection}`;
    coverageMark(reason);
    this.rejected[reason] = (this.rejected[reason] ?? 0) + 1;
    if (rejection === 'not-mine' && known === undefined) {
      this.#repeatDeletion(env, entry as StateEntry);
    }
    if (rejection === 'no-room') this.#reportNoRoom(env, entry);
    if (rejection === 'stamp-ahead') {
      this.rejectedStamps.add(entry as MapEntry, env.now);
      this.clockSkew.handleFutureStamp(env, entry as MapEntry, from);
    }
    return rejection;
  }

  /** Corrects stamps in the future, see `MapClock`. Returns true if there were any. */
  correctStamps(env: StateEnv): boolean {
    const corrected = this.#mapClock.correctStamps(env, this.table.map.rows.values());
    for (const entry of corrected) this.#replaceStamp(env, entry);
    if (corrected.length > 0) coverageMark('stamps-corrected');
    return corrected.length > 0;
  }

  /** Removes the state of an instance that has ended or is no longer known. */
  forgetOwner(env: StateEnv, owner: NodeId, name: string): void {
    for (const row of this.table.stateOf(owner)?.rows.values() ?? []) {
      this.#dropState(env, row, name);
    }
  }

  /** Removes the entries that new members would refuse after a change of trust. */
  removeUntrusted(env: StateEnv): void {
    for (const row of this.table.rows()) {
      const { entry } = row;
      const valid = revalidatedEntry(entry, this.#view.self.signer!, this.ownNodeId);
      if (valid === entry) continue;
      if (valid !== undefined) this.#replaceEntry(env, valid);
      else if (entry.type === 'map') this.dropStale(env, row);
      else this.#dropState(env, row, this.owners.nameOf(entry.owner) ?? '');
    }
  }

  /** Removes a stale key of the map that a member with a complete map does not have. */
  dropStale(env: StateEnv, row: EntryRow): void {
    coverageMark('map-dismissed');
    const before = this.#removeRow(env, row);
    const { key } = row.entry;
    env.save(encodeDropped(key));
    if (before === undefined) return;
    env.emit({ type: 'map-changed', key, value: undefined, before, stamp: undefined });
  }

  /** Call after an absence in which other members have dropped their tombstones. */
  markMapStale(env: StateEnv): void {
    this.completeness.markStale(this.table.map.rows.values());
    this.completeness.saveStatus(env);
  }

  expireTombstones(env: StateEnv): void {
    this.#clockOffsetMs = env.wallMs - env.now;
    const { tombstoneMs } = this.#view.config;
    this.completeness.updateStatus(env.now, tombstoneMs);
    this.completeness.saveStatus(env);
    for (const row of this.table.deletedBefore(env.now - tombstoneMs)) {
      coverageMark('tombstone-expired');
      this.#removeRow(env, row);
    }
    this.visible.largeValues.deleteExpired(env);
  }

  #rejectionOf(
    env: StateEnv,
    entry: Entry,
    known: EntryRow | undefined,
  ): EntryRejection | undefined {
    if (entry.type === 'state') {
      if (entry.owner === this.ownNodeId) return 'not-mine';
      if (this.owners.nameOf(entry.owner) === undefined) return 'unknown-life';
    } else if (!this.#view.clusterClock.acceptsWriteTime(env, entry.stamp.wallMs)) {
      return 'stamp-ahead';
    }
    // An old tombstone still deletes an older value.
    if (known === undefined && !this.#remembersDeletion(entry)) return 'too-old';
    const length = referenceOf(entry)?.length ?? 0;
    if (length > this.#view.config.valueBytesMax) return 'value-too-large';
    return this.table.exceededLimit(entry, this.ownNodeId) === undefined ? undefined : 'no-room';
  }

  #reportNoRoom(env: StateEnv, { key, value, ...entry }: Entry): void {
    if (value === undefined || this.#noRoomReports.add(env.now) === 0) return;
    const name = entry.type === 'map' ? undefined : this.owners.nameOf(entry.owner);
    const length = isInline(value) ? value.bytes.length : value.length;
    env.emit({ type: 'value-refused', name, key, length });
  }

  #remembersDeletion(entry: Entry): boolean {
    if (entry.value !== undefined) return true;
    return entry.ageMs <= this.#view.config.tombstoneMs && this.table.remembersDeletion(entry);
  }

  /** Stores an entry that is newer than the known one. */
  #storeEntry(env: StateEnv, entry: Entry, from: Peer, shouldBroadcast = true): void {
    this.#clockOffsetMs = env.wallMs - env.now;
    const before = this.table.rowOf(entry)?.entry;
    const row = this.table.put(entry, env.now);
    this.completeness.unmarkStale(row);
    // The map must count as complete by the time that this tombstone expires.
    if (entry.value === undefined)
      this.completeness.updateStatus(env.now, this.#view.config.tombstoneMs);
    const isMailed = from === env.self && this.#mail(env, row);
    if (shouldBroadcast && !isMailed) this.broadcast.enqueue(env, row);
    else this.broadcast.dequeue(row);
    if (env.discardsRecords !== true && this.visible.isSaved(entry)) {
      for (const record of this.#recordsOf(entry, row.writtenMs)) env.save(record);
    }
    this.visible.replaceEntry(env, row, before, from);
    this.#dropExcessTombstones(env, entry);
  }

  #dropExcessTombstones(env: StateEnv, entry: Entry): void {
    for (;;) {
      const row = this.table.excessTombstone(entry);
      if (row === undefined) return;
      coverageMark('tombstone-dropped');
      this.#removeRow(env, row);
    }
  }

  #isOlderThanOwn(entry: MapEntry, row: EntryRow<MapEntry>): boolean {
    return row.entry.stamp.by === this.ownNodeId && this.rejectedStamps.isNewer(row, entry);
  }

  #replaceStamp(env: StateEnv, restamped: MapEntry): void {
    const entry = adoptedEntry(restamped, this.#view);
    if (entry === undefined) this.dropStale(env, this.table.rowOf(restamped)!);
    else this.#replaceEntry(env, entry);
  }

  /** Replaces an entry with one of the same value, without an event. */
  #replaceEntry(env: StateEnv, entry: Entry): void {
    const { entry: before, visible, writtenMs } = this.table.rowOf(entry)!;
    const row = this.table.put(entry, env.now);
    row.writtenMs = writtenMs;
    if (visible === before) row.visible = entry;
    this.broadcast.enqueue(env, row);
    env.save(encodeEntry(entry, writtenMs + this.#clockOffsetMs));
  }

  /**
   * Deletes a key of this node's own state again. Its tombstone has expired here, but a member that
   * was offline for longer still has the value.
   */
  #repeatDeletion(env: StateEnv, { key, value, version }: StateEntry): void {
    if (value === undefined || version > this.version) return;
    this.writeState(env, key, undefined);
  }

  #nextStateEntry(key: string, value: Value | undefined): StateEntry {
    const version = this.version + 1;
    const owner = this.ownNodeId;
    return signedEntry(
      { type: 'state', owner, key, version, value, ageMs: 0 },
      this.#view.self.signer,
    );
  }

  #dropState(env: StateEnv, row: EntryRow, name: string): void {
    const before = this.#removeRow(env, row);
    const { key } = row.entry;
    if (before === undefined || isReserved(key)) return;
    env.emit({ type: 'state-changed', name, key, value: undefined, before, version: 0 });
  }

  /** Returns the value that was visible. */
  #removeRow(env: StateEnv, row: EntryRow): HeldValue | undefined {
    this.completeness.unmarkStale(row);
    this.table.remove(row);
    this.broadcast.dequeue(row);
    return this.visible.removeEntry(env, row);
  }

  #checkRoom(entry: Entry): void {
    const limit = this.table.exceededLimit(entry, this.ownNodeId);
    if (limit === undefined) return;
    const where = entry.type === 'map' ? 'the map' : 'the state';
    throw new UsageError('DATA_FULL', `${where} has no room for ${entry.key}: at most ${limit}`);
  }

  *#recordsOf(entry: Entry, writtenMs: number): Generator<LogRecord> {
    const content = this.visible.largeContentOf(entry);
    if (content !== undefined) yield content;
    yield encodeEntry(entry, writtenMs + this.#clockOffsetMs);
  }
}

/** Sends a write of this node directly to other members. Returns false if it needs gossip. */
type Mail = (env: StateEnv, row: EntryRow) => boolean;

/** `old`: the known entry is the same or newer. */
export type ApplyResult = 'new' | 'old' | EntryRejection;

type EntryRejection =
  | 'stamp-ahead'
  | 'unknown-life'
  | 'not-mine'
  | 'no-room'
  | 'too-old'
  | 'value-too-large';

/** One report a minute, because each sync brings the entry again. */
const NO_ROOM_REPORT_MS = 60_000;
/** Time after joining in which the received entries are not broadcast: other members have them. */
const JOINING_MS = 5000;
