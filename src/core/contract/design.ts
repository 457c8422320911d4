import type { Reader, Writer } from '../bytes/bytes.ts';
import type { Book, NodeId } from './identity.ts';
import type { LogRecord } from './log-record.ts';
import type { Membership } from './membership.ts';
import type { Protocol } from './protocol.ts';

/**
 * Maximum size of a packet body in bytes: 1400 minus 40 for the encrypted envelope (version, key
 * id, both nodeIds, 6 B counter, 16 B tag).
 */
export const PACKET_BYTES_MAX = 1360;

/** Overhead per packet or stream message, counted with or without encryption. */
export const ENVELOPE_BYTES = 40;

/** Maximum size of a stream message in bytes. */
export const STREAM_BYTES_MAX = 64 * 1024;

/**
 * Maximum bytes queued on a stream. Leaves room for parts of several long replies: lists, chunks of
 * large values, and events.
 */
export const STREAM_QUEUE_BYTES_MAX = 16 * STREAM_BYTES_MAX;

/**
 * Maximum packet bytes queued on a stream, for nodes without UDP. A longer queue would add too much
 * latency.
 */
export const PACKET_QUEUE_BYTES_MAX = 64 * 1024;

/** Size of an address in `sizeOf`: the largest form, with family, IPv6 address and port. */
export const ADDRESS_BYTES = 19;

export const NODE_ID_BYTES = 8;

/** Encodes the messages of a design. */
export interface Codec<M> {
  /** Returns an upper bound on the encoded size in bytes. */
  sizeOf(message: M): number;
  encode(message: M, to: Writer, book: Book): void;
  /** Returns undefined for malformed input. Never throws or trusts a length prefix. */
  decode(from: Reader, book: Book): M | undefined;
}

/** Hash functions of the host. */
export interface Crypto {
  sha256(data: Uint8Array): Uint8Array;
}

/** Factory that hosts use to create the nodes of a design. */
export interface Design<C, M, E, S, P extends Protocol<M, E> & Membership> {
  /** Letters, digits and dashes. */
  readonly name: string;
  /**
   * Maximum size of a stream message in simulations, for models of systems that allow more than
   * live hosts do. Default {@link STREAM_BYTES_MAX}.
   */
  readonly streamBytesMax?: number;
  /** The same for a packet. Default {@link PACKET_BYTES_MAX}. */
  readonly packetBytesMax?: number;
  /** Creates the state shared by all nodes in a simulation or process, such as interned data. */
  share(book: Book, crypto: Crypto): S;
  codec(shared: S): Codec<M>;
  /**
   * Creates an instance. `saved`: records that earlier instances on this machine wrote with
   * `Env.save`. Routes interned here stay valid until `start` returns.
   */
  create(config: C, shared: S, saved?: Iterable<LogRecord>): P;
  /** Returns the nodeId of a new instance. Default: the host's random one. */
  nodeIdFor?(config: C, drawn: NodeId): NodeId;
  /** Disposes of a protocol that is no longer used: releases its shared data. */
  bury?(protocol: P): void;
}
