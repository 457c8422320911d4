/** Building blocks: the contract between protocol and host. */
import type { ResourceUsage } from '../core/contract/membership.ts';
import type { SendFailure } from '../core/contract/protocol.ts';
import { invariantBroken, coverageMark } from '../core/coverage.ts';

export { type Writer, type Reader, varintBytes, equalBytes } from '../core/bytes/bytes.ts';
export {
  PACKET_BYTES_MAX,
  ENVELOPE_BYTES,
  STREAM_BYTES_MAX,
  STREAM_QUEUE_BYTES_MAX,
  PACKET_QUEUE_BYTES_MAX,
  ADDRESS_BYTES,
  NODE_ID_BYTES,
} from '../core/contract/design.ts';
export type { Codec, Crypto, Design } from '../core/contract/design.ts';
export { type Carrier, type Lane, type Env, ROUNDING_MS } from '../core/contract/env.ts';
export {
  ERROR_CODES,
  HearsayError,
  UsageError,
  InvariantError,
  assert,
  unreachable,
} from '../core/errors.ts';
export type { ErrorCode } from '../core/errors.ts';
export type { Disconnection } from '../core/contract/protocol.ts';
export type { StreamTrouble } from '../core/contract/host-counters.ts';
export type { HostEvent, Host } from '../core/contract/host.ts';
export type { MessageCounts, PacketCounts, HostCounters } from '../core/contract/host-counters.ts';
export { ANYONE, NOBODY, slotOf } from '../core/contract/identity.ts';
export type { NodeId, Address, Peer, Book } from '../core/contract/identity.ts';
export { isContent } from '../core/contract/log-record.ts';
export type { LogRecord, ContentReference, Content } from '../core/contract/log-record.ts';
export { ln, log2, log10, exp } from '../core/logarithm.ts';
export { coverageMark, BROKEN, invariantBroken, collectMarks } from '../core/coverage.ts';
export type {
  Status,
  MemberView,
  ResourceUsage,
  HeldEntry,
  Membership,
} from '../core/contract/membership.ts';
export type { Protocol, SendFailure } from '../core/contract/protocol.ts';
export { type Random, Xoshiro128, hashText, mix32 } from '../core/random.ts';
export { type Effect, RecordingEnv } from '../core/contract/recording-env.ts';
export {
  type DurationCounts,
  newDurationCounts,
  countDuration,
} from '../core/contract/duration-counts.ts';
export { SIGNING_KEY_BYTES, SIGNATURE_BYTES, proofBytes } from '../core/contract/signatures.ts';
export type { SignatureScheme, Proof } from '../core/contract/signatures.ts';
export type { GivenOptions } from '../core/check-config.ts';
export type { CommonEvent } from '../systems/member-event.ts';

/** @deprecated Use `ResourceUsage`. */
export type Holding = ResourceUsage;
/** @deprecated Use `SendFailure`. */
export type Why = SendFailure;
/** @deprecated Use `invariantBroken`. */
export const broken: typeof invariantBroken = invariantBroken;
/** @deprecated Use `coverageMark`. */
export const mark = coverageMark;
