/**
 * Values that the application sees, and the events when they change.
 *
 * If the newest entry of a key has a large value that has not arrived yet, the application still
 * sees the previous value. Both values stay in memory until then.
 *
 * A further write cancels the fetch, but not twice in a row: a key that changes faster than it is
 * fetched would never arrive. That fetch goes on, and brings an *interim* value.
 */
import { bytesOf, isInline, type HeldValue, type Value } from '../entries/value.ts';
import type { Content, ContentReference, Peer } from '../../../core/index.ts';
import type { Entry, MapEntry, StateEntry } from '../entries/entry.ts';
import type { StateEnv } from '../wire/env.ts';
import type { ProcessSharedData } from '../../../membership/contract/process-shared-data.ts';
import { decodeTags, isReserved, TAGS_KEY } from '../../../membership/wire/tags.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { OwnerNames } from '../entries/owner-names.ts';
import { rowsWith, type EntryRow, type KeySpace } from '../table/entry-table.ts';
import { LargeValues } from './large-values.ts';
import { PendingRows } from './pending-rows.ts';

/** An entry with its value in memory. */
export type VisibleEntry<E extends Entry> = Omit<E, 'value'> & { readonly value: HeldValue };

export class AvailableValues {
  readonly largeValues: LargeValues;
  readonly #view: FeatureView;
  readonly #owners: OwnerNames;
  readonly #pending = new PendingRows();
  /** Pending rows that were written again, and the few of them with an interim entry. */
  readonly #overtaken = new Set<EntryRow>();
  readonly #interims = new Map<EntryRow, Entry>();
  /** Time at which a missing value of a row last arrived. */
  readonly #fetchedMs = new WeakMap<EntryRow, number>();

  constructor(
    view: FeatureView,
    shared: ProcessSharedData,
    channels: Channels,
    owners: OwnerNames,
  ) {
    this.#view = view;
    this.#owners = owners;
    this.largeValues = new LargeValues(view, shared.crypto, channels, {
      handleValueArrived: (env, content) => this.#handleValueArrived(env, content),
      handleValueRefused: (env, reference) => this.#handleValueRefused(env, reference),
    });
  }

  entryOf<E extends Entry>(row: EntryRow<E> | undefined): VisibleEntry<E> | undefined {
    const entry = row?.visible;
    const value = entry && this.#withContent(entry.value);
    return entry && value && { ...entry, value };
  }

  *entriesIn<E extends Entry>(
    keySpace: KeySpace<E> | undefined,
    prefix: string,
  ): Generator<VisibleEntry<E>> {
    for (const row of keySpace ? rowsWith(keySpace, prefix) : []) {
      // The reader may remove rows between two steps.
      const visible = row.change > 0 ? this.entryOf(row) : undefined;
      if (visible !== undefined) yield visible;
    }
  }

  /** Leaves out the keys whose first large value hasn't arrived yet. */
  sizeOfMap({ rows, tombstones }: KeySpace<MapEntry>): number {
    const isHidden = (row: EntryRow): boolean => row.entry.type === 'map' && !this.entryOf(row);
    return rows.size - tombstones.size - this.pendingRows().filter(isHidden).length;
  }

  /** Rows without their newest value. */
  pendingRows(): readonly EntryRow[] {
    return this.#pending.all();
  }

  /** True if there is no room for the large value of this entry. */
  isRefused(entry: Entry): boolean {
    const reference = referenceOf(entry);
    return reference !== undefined && this.largeValues.fetcher.isRefused(reference);
  }

  /** Shows an entry restored from a log, without an event. */
  restoreEntry(env: StateEnv, row: EntryRow): void {
    if (!this.#showNewest(env, row, undefined, undefined)) return;
    const { entry } = row;
    if (entry.type === 'state') this.#updateTags(env, entry, this.#withContent(entry.value));
  }

  /** Shows the new entry of a row that had `before`, as soon as its value is in memory. */
  replaceEntry(env: StateEnv, row: EntryRow, before: Entry | undefined, from: Peer): void {
    const { entry, visible } = row;
    // Without a large value, nothing is pending and nothing has references.
    if (visible === before && !referenceOf(entry) && !referenceOf(before)) {
      row.visible = entry;
      return this.#emitChange(env, entry, before?.value as HeldValue | undefined);
    }
    const visibleValue = this.#withContent(row.visible?.value);
    if (!this.#showNewest(env, row, before, from)) return;
    this.#emitChange(env, row.entry, visibleValue);
  }

  /** Returns the value that was visible. */
  removeEntry(env: StateEnv, row: EntryRow): HeldValue | undefined {
    const value = this.#withContent(row.visible?.value);
    if (this.#pending.delete(row)) this.#removeReference(env, row.entry);
    this.#dropInterim(env, row);
    this.#removeReference(env, row.visible);
    if (row.entry.type === 'state') this.#updateTags(env, row.entry, undefined);
    return value;
  }

  /** Own state and the map are restored after a restart. */
  isSaved(entry: Entry): boolean {
    return entry.type === 'map' || entry.owner === this.#view.self.info.nodeId;
  }

  largeContentOf(entry: Entry): Content | undefined {
    const reference = referenceOf(entry);
    return reference && this.largeValues.get(reference);
  }

  /** Returns true if the newest entry of the row is visible now. */
  #showNewest(
    env: StateEnv,
    row: EntryRow,
    before: Entry | undefined,
    from: Peer | undefined,
  ): boolean {
    const { visible } = row;
    const wasPending = this.#pending.delete(row);
    const reference = referenceOf(row.entry);
    const isStored = reference === undefined || this.largeValues.get(reference) !== undefined;
    if (isStored) row.visible = row.entry;
    else this.#pending.add(row, reference);
    if (reference !== undefined) {
      const holders = isStored || from === undefined ? [] : this.#holdersOf(row.entry, from);
      this.largeValues.addReference(env, reference, holders, this.#fetchedMs.get(row));
    }
    if (wasPending && !isStored) this.#handleOvertaken(env, row, before);
    else if (wasPending) {
      this.#removeReference(env, before);
      this.#dropInterim(env, row);
    }
    if (isStored) this.#removeReference(env, visible);
    return isStored;
  }

  /** Keeps at most one of the earlier entries whose values are missing. */
  #handleOvertaken(env: StateEnv, row: EntryRow, before: Entry | undefined): void {
    const earlier = [this.#interims.get(row), before];
    const interim = this.#overtaken.has(row)
      ? earlier.find((entry) => this.#isArriving(env, entry))
      : undefined;
    this.#overtaken.add(row);
    if (interim === undefined) this.#interims.delete(row);
    else this.#interims.set(row, interim);
    for (const entry of earlier) if (entry !== interim) this.#removeReference(env, entry);
  }

  #isArriving({ now }: StateEnv, entry: Entry | undefined): boolean {
    const reference = referenceOf(entry);
    return (
      reference !== undefined &&
      this.largeValues.fetcher.fetchOf(reference)?.isStalled(now) === false
    );
  }

  #dropInterim(env: StateEnv, row: EntryRow): void {
    this.#removeReference(env, this.#interims.get(row));
    this.#interims.delete(row);
    this.#overtaken.delete(row);
  }

  #handleValueArrived(env: StateEnv, content: Content): void {
    for (const row of this.#pending.waitingFor(content.reference)) {
      this.#pending.delete(row);
      this.#dropInterim(env, row);
      this.#show(env, row, row.entry, content);
    }
    for (const [row, entry] of this.#interims) {
      if (this.largeContentOf(entry) !== content) continue;
      this.#interims.delete(row);
      this.#show(env, row, entry, content);
    }
  }

  #show(env: StateEnv, row: EntryRow, entry: Entry, content: Content): void {
    const before = this.#withContent(row.visible?.value);
    this.#removeReference(env, row.visible);
    row.visible = entry;
    this.#fetchedMs.set(row, env.now);
    if (this.isSaved(entry)) env.save(content);
    this.#emitChange(env, entry, before);
  }

  #handleValueRefused(env: StateEnv, reference: ContentReference): void {
    const [row] = this.#pending.waitingFor(reference);
    if (row === undefined) return;
    const { entry } = row;
    const name = entry.type === 'map' ? undefined : (this.#owners.nameOf(entry.owner) ?? '');
    env.emit({ type: 'value-refused', name, key: entry.key, length: reference.length });
  }

  #emitChange(env: StateEnv, entry: Entry, before: HeldValue | undefined): void {
    const { key } = entry;
    const value = this.#withContent(entry.value);
    if (value === undefined && before === undefined) return;
    if (entry.type === 'map') {
      env.emit({ type: 'map-changed', key, value, before, stamp: entry.stamp });
      return;
    }
    this.#updateTags(env, entry, value);
    if (isReserved(key)) return;
    const name = this.#owners.nameOf(entry.owner) ?? '';
    env.emit({ type: 'state-changed', name, key, value, before, version: entry.version });
  }

  #updateTags(env: StateEnv, { key, owner }: StateEntry, value: HeldValue | undefined): void {
    if (key !== TAGS_KEY) return;
    const tags = value && decodeTags(bytesOf(value));
    this.#view.setLargeTags(env, owner, this.#owners.nameOf(owner) ?? '', tags);
  }

  /** Members that probably have the value of an entry: its author and the sender. */
  #holdersOf(entry: Entry, from: Peer): Peer[] {
    const author = this.#owners.infoOf(entry.type === 'map' ? entry.stamp.by : entry.owner);
    return author === undefined || author.peer === from ? [from] : [author.peer, from];
  }

  #removeReference(env: StateEnv, entry: Entry | undefined): void {
    const reference = referenceOf(entry);
    if (reference !== undefined) this.largeValues.removeReference(env, reference);
  }

  /** Undefined if the value has not arrived yet. */
  #withContent(value: Value | undefined): HeldValue | undefined {
    if (value === undefined || isInline(value)) return value;
    const content = this.largeValues.get(value);
    return content && { kind: value.kind, length: value.length, hash: value.hash, content };
  }
}

/** Reference to the value of an entry if it is a large one. */
export function referenceOf(entry: Entry | undefined): ContentReference | undefined {
  const value: Value | undefined = entry?.value;
  return value === undefined || isInline(value) ? undefined : value;
}
