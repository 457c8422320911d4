/** A member list as one hash per entry, and the ways to compare it with another one. */
import type { MemberTable } from '../members/member-table.ts';
import type { BucketDigest } from '../wire/digest-codec.ts';

type Buckets = Pick<BucketDigest, 'bucketCount' | 'buckets'>;

/** The entries of a list, in the order of their slots. */
interface Entries {
  readonly slots: Int32Array;
  readonly hashes: Uint32Array;
}

/** @param omitted slot of an entry to leave out */
export function hashesOf(roster: MemberTable, omitted = -1): number[] {
  const { hashes, slots } = entriesOf(roster);
  const listed: number[] = [];
  for (let i = 0; i < hashes.length; i++) if (slots[i] !== omitted) listed.push(hashes[i]!);
  return listed;
}

export function slotsWith(roster: MemberTable, wanted: readonly number[]): number[] {
  const scope = { bucketCount: FILTER_BUCKETS, buckets: wanted.map((one) => one % FILTER_BUCKETS) };
  const { hashes, slots } = narrow(entriesOf(roster), scope);
  const set = setOf(wanted);
  const found: number[] = [];
  for (let i = 0; i < hashes.length; i++) if (set.has(hashes[i]! | 0)) found.push(slots[i]!);
  return found;
}

/**
 * Returns the slots of the entries that only this list has, and the hashes that only the other has.
 *
 * @param scope the buckets that `listed` covers; by default, the whole list
 */
export function difference(
  roster: MemberTable,
  listed: readonly number[],
  scope?: Buckets,
): { ours: number[]; theirs: number[] } {
  const { hashes, slots } = scope ? narrow(entriesOf(roster), scope) : entriesOf(roster);
  const theirs = setOf(listed);
  const ours: number[] = [];
  for (let i = 0; i < hashes.length; i++) if (!theirs.delete(hashes[i]! | 0)) ours.push(slots[i]!);
  return { ours, theirs: Array.from(theirs, (hash) => hash >>> 0) };
}

/** An entry belongs to the bucket `hash % count`. A bucket's checksum is the sum of its hashes. */
export function bucketsOf(
  roster: MemberTable,
  count: number,
): { checksums: Uint32Array; sizes: Uint32Array } {
  return sumBuckets(entriesOf(roster), count);
}

/**
 * Returns the buckets whose checksums differ, and their hashes.
 *
 * @param room limit on buckets and hashes together; the rest is left for the next push-pull
 * @param first bucket to start at, so that the same ones aren't left out every time
 */
export function differingBuckets(
  roster: MemberTable,
  theirs: readonly number[],
  room: number,
  first: number,
): Buckets & { hashes: number[] } {
  const bucketCount = theirs.length;
  const entries = entriesOf(roster);
  const { checksums, sizes } = sumBuckets(entries, bucketCount);
  const buckets: number[] = [];
  for (let i = 0; i < bucketCount; i++) {
    const bucket = (first + i) % bucketCount;
    if (checksums[bucket] === theirs[bucket] || sizes[bucket]! >= room) continue;
    room -= 1 + sizes[bucket]!;
    buckets.push(bucket);
  }
  const { hashes } = narrow(entries, { bucketCount, buckets });
  return { bucketCount, buckets, hashes: Array.from(hashes) };
}

/** Reused by all calls, because new arrays would cost more than filling them. */
let scratch: Entries = { slots: new Int32Array(0), hashes: new Uint32Array(0) };

/** The next call overwrites the result. */
function entriesOf(roster: MemberTable): Entries {
  const { capacity, size } = roster;
  if (scratch.slots.length < size)
    scratch = { slots: new Int32Array(capacity), hashes: new Uint32Array(capacity) };
  roster.copyHashes(scratch.slots, scratch.hashes);
  return firstOf(scratch, size);
}

/** Keeps the entries in these buckets, in place. */
function narrow(entries: Entries, { bucketCount, buckets }: Buckets): Entries {
  const { hashes, slots } = entries;
  const isCovered = new Uint8Array(bucketCount);
  for (const bucket of buckets) isCovered[bucket] = 1;
  let count = 0;
  for (let i = 0; i < hashes.length; i++) {
    if (isCovered[bucketOf(hashes[i]!, bucketCount)] === 0) continue;
    hashes[count] = hashes[i]!;
    slots[count++] = slots[i]!;
  }
  return firstOf(entries, count);
}

function firstOf({ hashes, slots }: Entries, count: number): Entries {
  return { slots: slots.subarray(0, count), hashes: hashes.subarray(0, count) };
}

function sumBuckets({ hashes }: Entries, count: number): ReturnType<typeof bucketsOf> {
  const [checksums, sizes] = [new Uint32Array(count), new Uint32Array(count)];
  for (let i = 0; i < hashes.length; i++) {
    const bucket = bucketOf(hashes[i]!, count);
    checksums[bucket]! += hashes[i]!;
    sizes[bucket]!++;
  }
  return { checksums, sizes };
}

/** The shifts make V8 divide integers, which is several times faster. */
function bucketOf(hash: number, count: number): number {
  return ((hash >>> 0) % (count >>> 0)) >>> 0;
}

/** Holds the hashes as signed integers, which V8 doesn't have to allocate. */
function setOf(hashes: readonly number[]): Set<number> {
  const set = new Set<number>();
  for (const hash of hashes) set.add(hash | 0);
  return set;
}

/** A request is mostly for a few entries, so that their buckets rule out nearly all others. */
const FILTER_BUCKETS = 1024;
