import { HearsayError, ByteReader, ByteWriter } from '../../../core/index.ts';
import { parseRawAddress } from '../../observe/raw-address.ts';
import { decrypt, encrypt, ENCRYPTION_BYTES } from './encryption.ts';
import { expandLzw } from './lzw.ts';
import { Struct, textOf } from './msgpack.ts';

/** First byte of a message of memberlist. */
export const MessageType = {
  Ping: 0,
  IndirectPing: 1,
  Ack: 2,
  Suspect: 3,
  Alive: 4,
  Dead: 5,
  PushPull: 6,
  Compound: 7,
  /** Message of the program on top of memberlist, such as Serf. */
  User: 8,
  Compressed: 9,
  Encrypted: 10,
  Nack: 11,
  Checksum: 12,
  Error: 13,
  Label: 244,
} as const;

/** Settings that all members of a cluster share. */
export interface ClusterSecrets {
  /** The first one encrypts, all decrypt. Empty: no encryption. */
  readonly keys: readonly Buffer[];
  /** Empty: none. */
  readonly label: string;
}

/** Member in the list of another one. */
export interface WireMember {
  readonly name: string;
  /** Empty if it is not an IP address. */
  readonly address: string;
  /** 4 or 16. An IPv4 address can have both forms. */
  readonly ipBytes: number;
  readonly incarnation: number;
  readonly state: 'alive' | 'suspect' | 'dead' | 'left';
  /** Tags, in the encoding of the program. */
  readonly meta: Uint8Array;
  /** Versions of the protocol that it supports, and of the program on top. */
  readonly versions: Uint8Array;
}

export interface MemberlistMessage {
  readonly type: number;
  readonly header: Struct;
  /** Only in a push-pull. */
  readonly members: readonly WireMember[];
  /** State of the program on top of memberlist. */
  readonly userState: Uint8Array;
}

/** Limit of memberlist for a member list. */
const BYTES_MAX = 20 * 1024 * 1024;
/** Longer than any member. So the search for its end is not repeated over much data. */
const MEMBER_BYTES_MAX = 64 * 1024;
/** By their number on the wire. */
export const STATES = ['alive', 'suspect', 'dead', 'left'] as const;

/** Returns a message for a stream. The side that dials sends the label, too. */
export function encodeStream(
  message: Uint8Array,
  { keys: [key], label }: ClusterSecrets,
  isDialer: boolean,
): Buffer {
  const parts: Uint8Array[] = isDialer ? [labelHeader(label)] : [];
  if (key === undefined) return Buffer.concat([...parts, message]);
  const head = Buffer.alloc(5, MessageType.Encrypted);
  head.writeUInt32BE(message.length + ENCRYPTION_BYTES, 1);
  const encrypted = encrypt(key, message, Buffer.concat([head, Buffer.from(label)]));
  return Buffer.concat([...parts, head, encrypted]);
}

export function labelHeader(label: string): Buffer {
  const text = Buffer.from(label);
  return text.length === 0
    ? text
    : Buffer.concat([Buffer.of(MessageType.Label, text.length), text]);
}

/** Decodes the first message of a stream. Nothing marks its end. */
export class StreamDecoder {
  readonly #secrets: ClusterSecrets;
  readonly #input = new ByteWriter();
  #needsLabel: boolean;
  /** Decrypted and expanded input. Undefined: it is the input itself. */
  #plain: Uint8Array | undefined;
  #isDecrypted = false;
  /** Position behind the last complete part. */
  #offset = 0;
  #type: number | undefined;
  #header: Struct | undefined;
  readonly #members: WireMember[] = [];

  /** @param isDialed true for the side that was dialed, which gets the label */
  constructor(secrets: ClusterSecrets, isDialed: boolean) {
    this.#secrets = secrets;
    this.#needsLabel = isDialed;
  }

  /**
   * Returns the message as soon as it is complete.
   *
   * @throws HearsayError WRONG_KEY, WRONG_CLUSTER or BAD_ANSWER
   */
  push(part: Uint8Array): MemberlistMessage | undefined {
    this.#input.bytes(part);
    if (this.#input.length > BYTES_MAX + MEMBER_BYTES_MAX) throw badMessage('is larger than 20 MB');
    return this.#unwrap() ? this.#read() : undefined;
  }

  get #data(): Uint8Array {
    return this.#plain ?? this.#input.view();
  }

  /** Removes label, encryption and compression. Returns false if more input is necessary. */
  #unwrap(): boolean {
    if (this.#type !== undefined) return true;
    if (this.#needsLabel && !this.#readLabel()) return false;
    const type = this.#data[this.#offset];
    if (type === undefined) return false;
    if (type > MessageType.Error) throw otherProtocolError(type);
    if (type === MessageType.Encrypted && !this.#isDecrypted)
      return this.#decrypt() && this.#unwrap();
    if (this.#secrets.keys.length > 0 && !this.#isDecrypted)
      throw new HearsayError('WRONG_KEY', 'the cluster is not encrypted: omit the key');
    if (type === MessageType.Compressed) return this.#expand() && this.#unwrap();
    this.#type = type;
    this.#offset++;
    return true;
  }

  #readLabel(): boolean {
    const from = new ByteReader(this.#data);
    if (from.left === 0) return false;
    const hasLabel = this.#data[0] === MessageType.Label;
    if (hasLabel) from.u8();
    const label = hasLabel ? textOf(from.bytes(from.u8())) : '';
    if (!from.ok) return false;
    if (label !== this.#secrets.label)
      throw new HearsayError('WRONG_CLUSTER', 'the label belongs to another cluster');
    this.#needsLabel = false;
    this.#offset = this.#data.length - from.left;
    return true;
  }

  #decrypt(): boolean {
    const { keys, label } = this.#secrets;
    if (keys.length === 0)
      throw new HearsayError('WRONG_KEY', 'the cluster is encrypted: pass its key');
    const { buffer, byteOffset, length: total } = this.#data.subarray(this.#offset);
    const data = Buffer.from(buffer, byteOffset, total);
    if (data.length < 5) return false;
    const length = data.readUInt32BE(1);
    if (length > BYTES_MAX) throw badMessage('is larger than 20 MB');
    if (data.length < 5 + length) return false;
    const extra = Buffer.concat([data.subarray(0, 5), Buffer.from(label)]);
    const plain = decrypt(keys, data.subarray(5, 5 + length), extra);
    // Members from before labels answer one with an error, which is encrypted without it.
    const other = label === '' ? 'a different key' : 'a different key, or no label';
    if (plain === undefined) throw new HearsayError('WRONG_KEY', `the cluster uses ${other}`);
    this.#isDecrypted = true;
    this.#replaceBy(plain);
    return true;
  }

  #expand(): boolean {
    const from = new ByteReader(this.#data.subarray(this.#offset + 1));
    const compressed = Struct.read(from);
    if (!from.ok) return false;
    if (compressed.number('Algo') !== 0) {
      const advice = 'in Loki, Mimir and Tempo, set `compression_algorithm` to lzw';
      throw new HearsayError(
        'BAD_ANSWER',
        `the cluster uses a compression algorithm other than LZW: ${advice}`,
      );
    }
    const plain = expandLzw(compressed.bytes('Buf'), BYTES_MAX);
    if (plain?.[0] === undefined || plain[0] === MessageType.Compressed)
      throw badMessage('contains invalid or oversized compressed data');
    this.#replaceBy(plain);
    return true;
  }

  #replaceBy(plain: Uint8Array): void {
    this.#plain = plain;
    this.#offset = 0;
  }

  #read(): MemberlistMessage | undefined {
    this.#header ??= this.#readStruct();
    const header = this.#header;
    if (header === undefined) return undefined;
    const count = this.#type === MessageType.PushPull ? header.number('Nodes') : 0;
    while (this.#members.length < count) {
      const member = this.#readStruct();
      if (member === undefined) return undefined;
      this.#members.push(wireMember(member));
    }
    const lengthField = this.#type === MessageType.User ? 'UserMsgLen' : 'UserStateLen';
    const end = this.#offset + header.number(lengthField);
    if (!(end <= BYTES_MAX)) throw badMessage('is larger than 20 MB');
    if (this.#data.length < end) return this.#incomplete();
    const userState = this.#data.slice(this.#offset, end);
    return { type: this.#type!, header, members: this.#members, userState };
  }

  #readStruct(): Struct | undefined {
    const rest = this.#data.subarray(this.#offset, this.#offset + MEMBER_BYTES_MAX);
    const from = new ByteReader(rest);
    const struct = Struct.read(from);
    if (!from.ok) {
      if (rest.length === MEMBER_BYTES_MAX) throw badMessage('is not a memberlist message');
      return this.#incomplete();
    }
    this.#offset += rest.length - from.left;
    return struct;
  }

  /** Decrypted or expanded input has its end, so nothing follows. */
  #incomplete(): undefined {
    if (this.#plain !== undefined) throw badMessage('is incomplete');
  }
}

export function wireMember(node: Struct, name = node.text('Name')): WireMember {
  return {
    name,
    address: addressText(node.bytes('Addr'), node.number('Port')),
    ipBytes: node.bytes('Addr').length,
    incarnation: node.number('Incarnation'),
    state: STATES[node.number('State')] ?? 'dead',
    meta: node.bytes('Meta').slice(),
    versions: node.bytes('Vsn').slice(),
  };
}

/** Returns an empty text for invalid bytes. */
export function addressText(ip: Uint8Array, port: number): string {
  return parseRawAddress(Uint8Array.of(...ip, port >>> 8, port)) ?? '';
}

/** First byte of an alert of TLS. */
const TLS_ALERT = 21;

function otherProtocolError(firstByte: number): HearsayError {
  const text =
    firstByte === TLS_ALERT
      ? 'this port uses TLS: use the gossip port, and set `tls` if that port also uses TLS'
      : 'the port does not speak memberlist: use the gossip port, such as 8301 for Consul';
  return new HearsayError('BAD_ANSWER', text);
}

function badMessage(fault: string): HearsayError {
  return new HearsayError('BAD_ANSWER', `the response ${fault}: is this a member of the cluster?`);
}
