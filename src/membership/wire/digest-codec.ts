/**
 * Digests of member lists as bytes. Each hash has 4 bytes and stands for one member in one version.
 */
import {
  ANYONE,
  NODE_ID_BYTES,
  addressBytes,
  decodeChoice,
  varintBytes,
} from '../../core/index.ts';
import { readAddress, readNodeId, writeAddress, writeNodeId } from '../../core/index.ts';
import type { Address, NodeId, Reader, Writer } from '../../core/index.ts';
import type { FeatureCodec } from './feature-codec.ts';

/** Messages that compare long member lists by hashes, so that only differences are sent. */
export type MemberDigestMessage = DigestStep | Referral | JoinDigest;
export type DigestStep = MemberDigest | MemberRequest | BucketChecksums | BucketDigest;

/** Reply to `sync`: hashes of all members. Answered by a `page` and a `digest-want`. */
export interface MemberDigest {
  readonly type: 'digest';
  readonly hashes: readonly number[];
}

/** Requests the members with these hashes. Answered by `page`s. */
export interface MemberRequest {
  readonly type: 'digest-want';
  readonly hashes: readonly number[];
}

/** Reply to `sync`: a checksum for each bucket of the list. Answered by a `bucket-digest`. */
export interface BucketChecksums {
  readonly type: 'bucket-checksums';
  /** True if the rest of this push-pull must use packets, because TCP has failed. */
  readonly byPacket: boolean;
  readonly checksums: readonly number[];
}

/** Like `digest`, but only for the buckets that differ. */
export interface BucketDigest {
  readonly type: 'bucket-digest';
  readonly bucketCount: number;
  readonly buckets: readonly number[];
  readonly hashes: readonly number[];
}

/** Follows `admit` from a busy seed: download this member's list, then send a `join-digest`. */
export interface Referral {
  readonly type: 'referral';
  readonly address: Address;
  readonly nodeId: NodeId;
}

/** The entries that a referred node has so far. The seed answers with `page`s of the others. */
export interface JoinDigest {
  readonly type: 'join-digest';
  readonly hashes: readonly number[];
}

export const digestCodec: FeatureCodec<MemberDigestMessage> = {
  numbers: {
    // 32 is retired, so don't reuse it.
    digest: 33,
    'digest-want': 34,
    'bucket-checksums': 104,
    'bucket-digest': 105,
    referral: 106,
    'join-digest': 107,
  },
  sizeOf(message) {
    switch (message.type) {
      case 'referral':
        return TYPE_BYTES + addressBytes(message.address) + NODE_ID_BYTES;
      case 'bucket-checksums':
        return TYPE_BYTES + 1 + listBytes(message.checksums);
      case 'bucket-digest':
        return TYPE_BYTES + 2 + listBytes(message.buckets) + listBytes(message.hashes);
      default:
        return TYPE_BYTES + listBytes(message.hashes);
    }
  },
  write(message, to) {
    switch (message.type) {
      case 'referral':
        writeAddress(to, message.address);
        return writeNodeId(to, message.nodeId);
      case 'bucket-checksums':
        to.u8(Number(message.byPacket));
        return writeList(message.checksums, to);
      case 'bucket-digest':
        to.u16(message.bucketCount);
        writeList(message.buckets, to);
        return writeList(message.hashes, to);
      default:
        return writeList(message.hashes, to);
    }
  },
  read(type, from) {
    switch (type) {
      case 'referral': {
        const referral = { type, address: readAddress(from), nodeId: readNodeId(from) };
        return referral.nodeId === ANYONE ? undefined : referral;
      }
      case 'bucket-checksums': {
        const byPacket = decodeChoice([false, true], from.u8(), from);
        const checksums = readList(from);
        return checksums.length > 0 ? { type, byPacket, checksums } : undefined;
      }
      case 'bucket-digest': {
        const [bucketCount, buckets, hashes] = [from.u16(), readList(from), readList(from)];
        const isValid = bucketCount > 0 && buckets.every((bucket) => bucket < bucketCount);
        return isValid ? { type, bucketCount, buckets, hashes } : undefined;
      }
      default:
        return { type, hashes: readList(from) };
    }
  },
};

/** Number of hashes, checksums and bucket numbers that fit a packet together. */
export function hashesPerPacket(packetBytes: number): number {
  return Math.floor((packetBytes - HEADER_BYTES_MAX) / HASH_BYTES);
}

function listBytes({ length }: readonly number[]): number {
  return varintBytes(length) + length * HASH_BYTES;
}

function writeList(numbers: readonly number[], to: Writer): void {
  to.varint(numbers.length);
  for (const number of numbers) to.u32(number);
}

function readList(from: Reader): number[] {
  const count = from.varint();
  const numbers: number[] = [];
  for (let i = 0; i < count && from.ok; i++) numbers.push(from.u32());
  return numbers;
}

const TYPE_BYTES = 2;
/** The type, the number of buckets and two lengths. */
const HEADER_BYTES_MAX = 8;
const HASH_BYTES = 4;
/** A digest fits one stream message. */
export const DIGEST_HASHES_MAX = 16_000;
