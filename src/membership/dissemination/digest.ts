/** A member list as one hash per entry, and the ways to compare it with another one. */
import type { MemberTable } from '../members/member-table.ts';
import type { BucketDigest } from '../wire/digest-codec.ts';

type Buckets = Pick<BucketDigest, 'bucketCount' | 'buckets'>;

export function hashesOf(roster: MemberTable): number[] {
  const hashes: number[] = [];
  roster.forEachHash((hash) => hashes.push(hash));
  return hashes;
}

export function slotsWith(roster: MemberTable, hashes: readonly number[]): number[] {
  const wanted = setOf(hashes);
  const slots: number[] = [];
  roster.forEachHash((hash, slot) => wanted.has(hash | 0) && slots.push(slot));
  return slots;
}

/**
 * Returns the slots of the entries that only this list has, and the hashes that only the other has.
 *
 * @param scope the buckets that `hashes` covers; by default, the whole list
 */
export function difference(
  roster: MemberTable,
  hashes: readonly number[],
  scope: Buckets = { bucketCount: 1, buckets: [0] },
): { ours: number[]; theirs: number[] } {
  const theirs = setOf(hashes);
  const ours: number[] = [];
  forEachIn(roster, scope, (hash, slot) => {
    if (!theirs.delete(hash | 0)) ours.push(slot);
  });
  return { ours, theirs: Array.from(theirs, (hash) => hash >>> 0) };
}

/** An entry belongs to the bucket `hash % count`. A bucket's checksum is the sum of its hashes. */
export function bucketsOf(
  roster: MemberTable,
  count: number,
): { checksums: Uint32Array; sizes: Uint32Array } {
  const [checksums, sizes] = [new Uint32Array(count), new Uint32Array(count)];
  roster.forEachHash((hash) => {
    const bucket = hash % count;
    checksums[bucket]! += hash;
    sizes[bucket]!++;
  });
  return { checksums, sizes };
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
  const { checksums, sizes } = bucketsOf(roster, bucketCount);
  const buckets: number[] = [];
  for (let i = 0; i < bucketCount; i++) {
    const bucket = (first + i) % bucketCount;
    if (checksums[bucket] === theirs[bucket] || sizes[bucket]! >= room) continue;
    room -= 1 + sizes[bucket]!;
    buckets.push(bucket);
  }
  const hashes: number[] = [];
  forEachIn(roster, { bucketCount, buckets }, (hash) => hashes.push(hash));
  return { bucketCount, buckets, hashes };
}

function forEachIn(
  roster: MemberTable,
  { bucketCount, buckets }: Buckets,
  visit: (hash: number, slot: number) => void,
): void {
  const isCovered = new Uint8Array(bucketCount);
  for (const bucket of buckets) isCovered[bucket] = 1;
  roster.forEachHash((hash, slot) => isCovered[hash % bucketCount] === 1 && visit(hash, slot));
}

/** Holds the hashes as signed integers, which V8 doesn't have to allocate. */
function setOf(hashes: readonly number[]): Set<number> {
  const set = new Set<number>();
  for (const hash of hashes) set.add(hash | 0);
  return set;
}
