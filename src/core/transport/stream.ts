/**
 * Frames of wire version 1, for messages over TCP.
 *
 * | bytes | field                                                                   |
 * | ----- | ----------------------------------------------------------------------- |
 * | 4     | length of the body                                                      |
 * | 1     | kind                                                                    |
 * | …     | body                                                                    |
 * | 4     | CRC-32 of everything before it in this frame; with a key: a tag of 16 B |
 *
 * The first frame in each direction is `open`: version, key id (0: no key), lane (0 control, 1
 * bulk, 2 packets), nodeIds of sender and receiver (zero: unknown), hash of the cluster name (8
 * bytes), advertised address of the sender. The first two fields are the same in all versions.
 * `gone` contains the nodeId that was asked for. The body of `message` belongs to the design. Kinds
 * have the same numbers as in packets.
 *
 * With a key, each direction begins with a greeting: an `open` frame with version, key id and a
 * nonce of 16 bytes, not encrypted. Both nonces give one key for each direction. All later frames
 * are encrypted, beginning with the full `open`. A node that does not know the key id still sends
 * its greeting, so that the other node learns the reason, and closes.
 *
 * A nonce that ends with the ASCII bytes `rcpt` announces that its sender reads and sends `receipt`
 * frames. They have no body, and say that bytes have arrived. `rcpz` also offers compression.
 * If both nonces have it, a `deflated` frame may carry the body of a `message` as raw DEFLATE.
 */
import { ANYONE, type Address, type NodeId } from '../contract/identity.ts';
import { STREAM_BYTES_MAX } from '../contract/design.ts';
import type { Lane } from '../contract/env.ts';
import { readAddress, writeAddress } from '../bytes/address.ts';
import { crc32 } from '../bytes/crc32.ts';
import { TAG_BYTES, WIRE_VERSION, type Checksum } from './envelope.ts';
import { readNodeId, writeNodeId } from '../bytes/node-id.ts';
import { ByteReader } from '../bytes/reader.ts';
import { ByteWriter } from '../bytes/writer.ts';

/** Size of a frame without its body. */
export const FRAME_OVERHEAD_BYTES = 9;

/** The same with a key. */
export const SEALED_FRAME_OVERHEAD_BYTES = 5 + TAG_BYTES;

export const FRAME_BYTES_MAX = STREAM_BYTES_MAX + SEALED_FRAME_OVERHEAD_BYTES;

export const STREAM_NONCE_BYTES = 16;

/** Maximum body of the first frame if a greeting is expected. An `open` without a key also fits. */
export const GREETING_BYTES_MAX = 64;

/** Maximum body of an `open` frame. Today it has 46 bytes, but later versions may need more. */
export const OPEN_BYTES_MAX = 4096 - FRAME_OVERHEAD_BYTES;

export const FrameKind = { Message: 0, Open: 1, Gone: 3, Receipt: 8, Deflated: 9 } as const;
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind];

/** Reason why data is not a valid frame. */
export type FrameFlaw = 'length' | 'kind' | 'checksum' | 'auth';

export interface Frame {
  readonly kind: FrameKind;
  readonly body: Uint8Array;
}

/** `packets` is for packets to or from a node without UDP. */
export type StreamLane = Lane | 'packets';

/** Body of the first frame. */
export interface StreamOpen {
  readonly lane: StreamLane;
  readonly sender: NodeId;
  readonly receiver: NodeId;
  readonly clusterHash: string;
  readonly address: Address;
}

/** First frame of an encrypted stream. */
export interface StreamGreeting {
  /** 1 … 255. */
  readonly keyId: number;
  readonly nonce: Uint8Array;
}

/** Returns the decrypted body, or undefined if the tag is wrong. */
export type UnsealFrame = (head: Uint8Array, sealed: Uint8Array) => Uint8Array | undefined;

const FRAME_KINDS: ReadonlySet<number> = new Set(Object.values(FrameKind));
const HEAD_BYTES = 5;
const CRC_BYTES = 4;
const NO_KEY = 0;
const LANES: readonly StreamLane[] = ['control', 'bulk', 'packets'];

export function encodeFrame(
  kind: FrameKind,
  body: Uint8Array,
  checksum: Checksum = crc32,
): Uint8Array {
  const to = new ByteWriter(body.length + FRAME_OVERHEAD_BYTES);
  to.u32(body.length);
  to.u8(kind);
  to.bytes(body);
  to.u32(checksum(to.view()));
  return to.view();
}

export function encodeStreamGreeting({ keyId, nonce }: StreamGreeting): Uint8Array {
  return Uint8Array.of(WIRE_VERSION, keyId, ...nonce);
}

/** Returns `plain` for the `open` frame of a node without a key. */
export function decodeStreamGreeting(
  body: Uint8Array,
): StreamGreeting | 'version' | 'plain' | 'header' {
  const from = new ByteReader(body);
  if (from.u8() !== WIRE_VERSION) return 'version';
  const keyId = from.u8();
  if (!from.ok) return 'header';
  if (keyId === NO_KEY) return 'plain';
  const nonce = from.bytes(STREAM_NONCE_BYTES);
  return from.ok && from.left === 0 ? { keyId, nonce } : 'header';
}

export function encodeOpen(open: StreamOpen, keyId = NO_KEY): Uint8Array {
  const to = new ByteWriter(64);
  to.u8(WIRE_VERSION);
  to.u8(keyId);
  to.u8(LANES.indexOf(open.lane));
  writeNodeId(to, open.sender);
  writeNodeId(to, open.receiver);
  writeNodeId(to, open.clusterHash);
  writeAddress(to, open.address);
  return to.view();
}

export function decodeOpen(
  body: Uint8Array,
  keyId = NO_KEY,
): StreamOpen | 'version' | 'key' | 'header' {
  const from = new ByteReader(body);
  if (from.u8() !== WIRE_VERSION) return 'version';
  if (from.u8() !== keyId) return 'key';
  const lane = LANES[from.u8()];
  const [sender, receiver] = [readNodeId(from), readNodeId(from)];
  const clusterHash = readNodeId(from);
  const address = readAddress(from);
  if (!from.ok || from.left > 0 || lane === undefined || sender === ANYONE) return 'header';
  return { lane, sender, receiver, clusterHash, address };
}

/** Returns the body of a `gone` frame. */
export function encodeGone(receiver: NodeId): Uint8Array {
  const to = new ByteWriter(8);
  writeNodeId(to, receiver);
  return to.view();
}

/**
 * Splits received data into frames. It never reserves memory for announced bytes, only for received
 * ones. After the first flaw it returns no more frames.
 */
export class FrameDecoder {
  /** Maximum size of a body. The host raises it after a valid first frame. */
  bodyMax = OPEN_BYTES_MAX;
  /** Set when the keys are known. */
  unseal: UnsealFrame | undefined;
  #flaw: FrameFlaw | undefined;
  /** Used for one frame after another, so a returned body never refers to it. */
  #data: Uint8Array = new Uint8Array(0);
  #start = 0;
  #end = 0;
  readonly #checksum: Checksum;

  constructor(checksum: Checksum = crc32) {
    this.#checksum = checksum;
  }

  get flaw(): FrameFlaw | undefined {
    return this.#flaw;
  }

  /** Bytes of an incomplete frame, after `next` has returned undefined. */
  get held(): number {
    return this.#end - this.#start;
  }

  /** Adds a copy of received bytes. */
  push(chunk: Uint8Array): void {
    if (this.#flaw !== undefined) return;
    if (this.#end + chunk.length > this.#data.length) this.#makeRoom(chunk.length);
    this.#data.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** Returns undefined if the next frame is incomplete, or after a flaw. */
  next(): Frame | undefined {
    if (this.#flaw !== undefined || this.held < HEAD_BYTES) return undefined;
    const head = new ByteReader(this.#data, this.#start, this.#end);
    const length = head.u32();
    const kind = head.u8();
    if (length > this.bodyMax) return this.#fail('length');
    if (!isKind(kind)) return this.#fail('kind');
    const tail = this.unseal === undefined ? CRC_BYTES : TAG_BYTES;
    if (head.left < length + tail) return undefined;
    const start = this.#start;
    const end = start + HEAD_BYTES + length;
    let body: Uint8Array | undefined;
    if (this.unseal === undefined) {
      body = head.bytes(length).slice();
      const isWhole = head.u32() === this.#checksum(this.#data.subarray(start, end));
      if (!isWhole) return this.#fail('checksum');
    } else {
      const covered = this.#data.subarray(start, start + HEAD_BYTES);
      body = this.unseal(covered, head.bytes(length + tail));
      if (body === undefined) return this.#fail('auth');
    }
    this.#start = end + tail;
    return { kind, body };
  }

  #fail(flaw: FrameFlaw): undefined {
    this.#flaw = flaw;
    this.#data = new Uint8Array(0);
    this.#start = 0;
    this.#end = 0;
  }

  #makeRoom(count: number): void {
    const needed = this.held + count;
    const grown = needed <= this.#data.length ? this.#data : new Uint8Array(needed + this.held);
    grown.set(this.#data.subarray(this.#start, this.#end));
    this.#end = this.held;
    this.#start = 0;
    this.#data = grown;
  }
}

function isKind(kind: number): kind is FrameKind {
  return FRAME_KINDS.has(kind);
}
