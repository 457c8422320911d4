/**
 * Digests of member lists as bytes. Each hash has 4 bytes and stands for one member in one version.
 */
import { type Reader, varintBytes } from '../../core/index.ts';
import type { FeatureCodec } from './feature-codec.ts';

/** Messages that compare long member lists by hashes, so that only differences are sent. */
export type MemberDigestMessage = DigestOffer | MemberDigest | MemberRequest;

/** The sender of the next `sync` wants a digest in place of the whole member list. */
export interface DigestOffer {
  readonly type: 'digest-offer';
}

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

export const digestCodec: FeatureCodec<MemberDigestMessage> = {
  numbers: { 'digest-offer': 32, digest: 33, 'digest-want': 34 },
  sizeOf(message) {
    if (message.type === 'digest-offer') return TYPE_BYTES;
    const { length } = message.hashes;
    return TYPE_BYTES + varintBytes(length) + length * HASH_BYTES;
  },
  write(message, to) {
    if (message.type === 'digest-offer') return;
    to.varint(message.hashes.length);
    for (const hash of message.hashes) to.u32(hash);
  },
  read(type, from) {
    return type === 'digest-offer' ? { type } : { type, hashes: readHashes(from) };
  },
};

function readHashes(from: Reader): number[] {
  const count = from.varint();
  const hashes: number[] = [];
  for (let i = 0; i < count && from.ok; i++) hashes.push(from.u32());
  return hashes;
}

const TYPE_BYTES = 2;
const HASH_BYTES = 4;
/** A digest fits one stream message. */
export const DIGEST_HASHES_MAX = 16_000;
