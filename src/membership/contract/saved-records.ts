/**
 * Records that a node saves, and loads after a restart: its generation, addresses of other members,
 * and the time. The state of other members is not saved, because a restarted node asks for it.
 *
 * A record is a kind byte and fields. Unknown and damaged records are skipped, so every prefix of a
 * log loads. The features have the kinds from 16 on and load them themselves.
 */
import { isContent, ByteReader, ByteWriter, readAddress, writeAddress } from '../../core/index.ts';
import type { Address, LogRecord } from '../../core/index.ts';

export interface SavedMembership {
  readonly generation: number | undefined;
  /** Last known addresses of other members, oldest first, at most {@link SAVED_ADDRESSES_MAX}. */
  readonly addresses: readonly Address[];
  /** Time of the last record, by the local clock, if it was saved. */
  readonly wallMs: number | undefined;
}

/** One reachable address is enough to rejoin. */
export const SAVED_ADDRESSES_MAX = 64;

/** At most {@link SAVED_ADDRESSES_MAX} items, evenly spread over the list. */
export function sample<T>(list: readonly T[]): T[] {
  const stride = Math.max(1, Math.ceil(list.length / SAVED_ADDRESSES_MAX));
  return list.filter((_, i) => i % stride === 0);
}

export function encodeGeneration(generation: number): Uint8Array {
  return record(GENERATION, (to) => to.u48(generation));
}

export function encodeAddress(address: Address): Uint8Array {
  return record(ADDRESS, (to) => writeAddress(to, address));
}

export function encodeTime(wallMs: number): Uint8Array {
  const rounded = Math.min(WALL_MS_MAX, Math.max(0, Math.floor(wallMs)));
  return record(TIME, (to) => to.u48(rounded));
}

function record(kind: number, writeFields: (to: ByteWriter) => void): Uint8Array {
  const to = new ByteWriter(24);
  to.u8(kind);
  writeFields(to);
  return to.copy();
}

export function loadSaved(records: Iterable<LogRecord>): SavedMembership {
  let generation: number | undefined;
  let wallMs: number | undefined;
  const addresses = new Set<Address>();
  for (const record of records) {
    if (isContent(record)) continue;
    const from = new ByteReader(record);
    const kind = from.u8();
    if (kind === GENERATION) {
      const read = from.u48();
      if (from.ok) generation = Math.max(generation ?? 0, read);
    } else if (kind === ADDRESS) {
      const address = readAddress(from);
      if (!from.ok) continue;
      addresses.delete(address); // Moves it to the end.
      addresses.add(address);
    } else if (kind === TIME) {
      const read = from.u48();
      if (from.ok) wallMs = read; // Not the maximum, because the clock may have been corrected.
    }
  }
  return { generation, addresses: [...addresses].slice(-SAVED_ADDRESSES_MAX), wallMs };
}

/** True if a feature saved this record. Large values belong to the state feature. */
export function isFeatureRecord(record: LogRecord): boolean {
  return isContent(record) || (record[0] ?? 0) >= FIRST_FEATURE_KIND;
}

export function* encodeSaved({
  generation,
  addresses,
  wallMs,
}: SavedMembership): Generator<Uint8Array> {
  if (generation !== undefined) yield encodeGeneration(generation);
  for (const address of addresses) yield encodeAddress(address);
  if (wallMs !== undefined) yield encodeTime(wallMs);
}

const GENERATION = 1;
const ADDRESS = 2;
const TIME = 3;
/** State: 16 … 23; topics: 24 … 31; voting: 32. */
const FIRST_FEATURE_KIND = 16;
const WALL_MS_MAX = 2 ** 48 - 1;
