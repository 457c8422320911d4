/** Decides whether an entry may be stored, and counts and reports those that may not. */
import { coverageMark, ReportLimit, UsageError } from '../../../core/index.ts';
import type { ContentReference } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { referenceOf, type Entry } from '../entries/entry.ts';
import type { OwnerNames } from '../entries/owner-names.ts';
import { lengthOf } from '../entries/value.ts';
import type { EntryTable } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { DepartedState } from './departed-state.ts';

export type Rejection =
  | 'stamp-ahead'
  | 'unknown-life'
  | 'not-mine'
  | 'no-room'
  | 'departed'
  | 'too-old'
  | 'value-too-large';

export class Admission {
  /** Number of rejected entries by reason. */
  readonly rejected: Record<string, number> = {};
  readonly #view: FeatureView;
  readonly #table: EntryTable;
  readonly #owners: OwnerNames;
  readonly #departed: DepartedState;
  readonly #reports = new ReportLimit(NO_ROOM_REPORT_MS);

  constructor(view: FeatureView, table: EntryTable, owners: OwnerNames, departed: DepartedState) {
    this.#view = view;
    this.#table = table;
    this.#owners = owners;
    this.#departed = departed;
  }

  /** Checks an entry from another node that is newer than the known one. */
  rejectionOf(env: StateEnv, entry: Entry, isPulled = false): Rejection | undefined {
    const { config, self } = this.#view;
    if (entry.type === 'state') {
      if (entry.owner === self.info.nodeId) return 'not-mine';
      if (this.#owners.nameOf(entry.owner) === undefined) return 'unknown-life';
      if (this.#departed.refuses(entry, env.now)) return 'departed';
    } else if (!this.#view.admitWriteTime(env, entry.stamp.wallMs)) {
      return 'stamp-ahead';
    }
    // An old tombstone still deletes an older value.
    if (entry.value === undefined && this.#table.rowOf(entry) === undefined) {
      if (entry.ageMs > config.tombstoneMs || !this.#table.remembersDeletion(entry))
        return 'too-old';
    }
    if ((referenceOf(entry)?.length ?? 0) > config.valueBytesMax) return 'value-too-large';
    const share = isPulled && entry.type === 'map' ? PULL_SHARE : 0;
    if (this.exceededLimit(entry, share) === undefined) return undefined;
    return this.#departed.includes(entry) ? 'departed' : 'no-room';
  }

  report(env: StateEnv, entry: Entry, rejection: Rejection): void {
    const isLarge = rejection === 'no-room' && this.#exceededValueLimit(entry) !== undefined;
    const reason = isLarge ? 'large-values' : `data-${rejection}`;
    coverageMark(isLarge ? 'value-refused' : reason);
    this.rejected[reason] = (this.rejected[reason] ?? 0) + 1;
    if (rejection !== 'no-room' || this.#reports.add(env.now) === 0) return;
    const name = entry.type === 'map' ? undefined : this.#owners.nameOf(entry.owner);
    env.emit({ type: 'value-refused', name, key: entry.key, length: lengthOf(entry.value) });
  }

  /**
   * Returns the limit that an entry would exceed, for people.
   *
   * @param share additional room for an entry of the map
   */
  exceededLimit(entry: Entry, share = 0): string | undefined {
    const { nodeId } = this.#view.self.info;
    return (
      this.#exceededValueLimit(entry, share) ?? this.#table.exceededLimit(entry, nodeId, share)
    );
  }

  /** The same for a large value. The state of departed members gives way. */
  exceededStoreLimit(value: ContentReference, extraBytes: number): string | undefined {
    const { contents } = this.#table;
    if (contents.fits(value, extraBytes)) return undefined;
    if (contents.fits(value, extraBytes + this.#departed.largeBytes)) return undefined;
    return (
      `${contents.bytesMax} B for all large values (tuning.valuesBytesMax): the map and the ` +
      `members' state use ${contents.referencedBytes} B, and this value needs ${value.length} B ` +
      'beside them'
    );
  }

  /** Own state has extra room, which other members can't fill. */
  #exceededValueLimit(entry: Entry, share = 0): string | undefined {
    const reference = referenceOf(entry);
    if (reference === undefined) return undefined;
    const isOwn = entry.type === 'state' && entry.owner === this.#view.self.info.nodeId;
    const extraBytes = Math.floor(this.#table.contents.bytesMax * (isOwn ? OWN_SHARE : share));
    return this.exceededStoreLimit(reference, extraBytes);
  }
}

/** @throws UsageError DATA_FULL if a limit is given */
export function checkLimit({ type, key }: Pick<Entry, 'type' | 'key'>, limit?: string): void {
  if (limit === undefined) return;
  throw new UsageError('DATA_FULL', `the ${type} has no room for ${key}: the limit is ${limit}`);
}

/** Additional room for the large values of own state, as a share of `valuesBytesMax`. */
export const OWN_SHARE = 0.25;
/**
 * Additional room for the map entries of a pull, as a share of each limit. Concurrent writes leave
 * the members of a full map with different keys, and none could become a copy without the others'.
 */
export const PULL_SHARE = 0.125;
/** One report a minute, because each sync brings the entry again. */
const NO_ROOM_REPORT_MS = 60_000;
