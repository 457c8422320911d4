/** Decides whether there is room for an entry, in the table and for its large value. */
import { UsageError, type ContentReference, type NodeId } from '../../../core/index.ts';
import { referenceOf, type Entry } from '../entries/entry.ts';
import type { ContentStore } from '../large-values/content-store.ts';
import type { EntryTable } from '../table/entry-table.ts';
import type { DepartedState } from './departed-state.ts';

/** The parts of `StateReplica` that have limits. */
export interface LimitedParts {
  readonly ownNodeId: NodeId;
  readonly table: EntryTable;
  readonly values: { readonly store: ContentStore };
  readonly departed: DepartedState;
}

/** Additional room for the large values of own state, as a share of `valuesBytesMax`. */
export const OWN_SHARE = 0.25;
/**
 * Additional room for the map entries of a pull, as a share of each limit. Concurrent writes leave
 * the members of a full map with different keys, and none could become a copy without the others'.
 */
export const PULL_SHARE = 0.125;

/**
 * Returns the limit that an entry would exceed, for people.
 *
 * @param share additional room for an entry of the map
 */
export function exceededLimit(replica: LimitedParts, entry: Entry, share = 0): string | undefined {
  const { ownNodeId, table } = replica;
  return exceededValueLimit(replica, entry, share) ?? table.exceededLimit(entry, ownNodeId, share);
}

/** Own state has extra room, which other members can't fill. */
export function exceededValueLimit(
  replica: LimitedParts,
  entry: Entry,
  share = 0,
): string | undefined {
  const reference = referenceOf(entry);
  if (reference === undefined) return undefined;
  const isOwn = entry.type === 'state' && entry.owner === replica.ownNodeId;
  const extraBytes = Math.floor(replica.values.store.bytesMax * (isOwn ? OWN_SHARE : share));
  return exceededStoreLimit(replica, reference, extraBytes);
}

/** The state of departed members gives way. */
export function exceededStoreLimit(
  { departed, values: { store } }: LimitedParts,
  value: ContentReference,
  extraBytes: number,
): string | undefined {
  if (store.fits(value, extraBytes) || store.fits(value, extraBytes + departed.largeBytes))
    return undefined;
  return (
    `${store.bytesMax} B for all large values (tuning.valuesBytesMax): the map and the members' ` +
    `state use ${store.referencedBytes} B, and this value needs ${value.length} B beside them`
  );
}

/** @throws UsageError DATA_FULL if a limit is given */
export function checkLimit({ type, key }: Pick<Entry, 'type' | 'key'>, limit?: string): void {
  if (limit === undefined) return;
  throw new UsageError('DATA_FULL', `the ${type} has no room for ${key}: the limit is ${limit}`);
}
