/**
 * One key in the state of a member, or in the shared map.
 *
 * The newer of two entries with the same key wins: in state, the one with the higher version; in
 * the map, the one with the higher stamp. A tombstone is an entry without a value.
 */
import type { ContentReference, NodeId, Proof } from '../../../core/index.ts';
import { compareStamps, type Stamp } from './hybrid-clock.ts';
import { compareValues, isInline, type Value } from './value.ts';

export type Entry = StateEntry | MapEntry;

export interface StateEntry {
  readonly type: 'state';
  /** Instance of the member that wrote the entry. No other node writes it. */
  readonly owner: NodeId;
  /** 1 … {@link KEY_BYTES_MAX} bytes of UTF-8. */
  readonly key: string;
  /** Number of the write among all writes of the owner to its state, 1 … {@link VERSION_MAX}. */
  readonly version: number;
  /** Undefined for a tombstone. */
  readonly value: Value | undefined;
  /** Time since the deletion, in ms, when the tombstone was sent; 0 with a value. */
  readonly ageMs: number;
  /** Only with identities. */
  readonly proof?: Proof | undefined;
}

export interface MapEntry {
  readonly type: 'map';
  readonly key: string;
  readonly stamp: Stamp;
  readonly value: Value | undefined;
  readonly ageMs: number;
  /** Only with identities. */
  readonly proof?: Proof | undefined;
}

/**
 * Returns a number above 0 if `a` wins over `b`, an entry with the same key, and 0 if they are
 * equal. Different values with the same version are also ordered, so that all nodes agree.
 */
export function compareEntries(a: Entry, b: Entry): number {
  return compareRanks(a, b) || compareValues(a.value, b.value);
}

/** The instance that wrote the entry. */
export function authorOf(entry: Entry): NodeId {
  return entry.type === 'map' ? entry.stamp.by : entry.owner;
}

/** Tells apart the keys of the map and of each member's state. */
export function keyIdOf(entry: Entry): string {
  return `${entry.type === 'map' ? '' : entry.owner} ${entry.key}`;
}

/** Undefined unless the value is a large one. */
export function referenceOf({ value }: Entry): ContentReference | undefined {
  return value === undefined || isInline(value) ? undefined : value;
}

function compareRanks(a: Entry, b: Entry): number {
  if (a.type === 'map') return b.type === 'map' ? compareStamps(a.stamp, b.stamp) : 0;
  return b.type === 'state' ? a.version - b.version : 0;
}

/** A packet has room for such a key and its value. */
export const KEY_BYTES_MAX = 256;
/** Enough for a thousand writes per second for nine thousand years. */
export const VERSION_MAX = 2 ** 48 - 1;
