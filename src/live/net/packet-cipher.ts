import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto';
import {
  RateLimit,
  startSealedPacket,
  decodeSealedHead,
  PacketKind,
  TAG_BYTES,
} from '../../core/index.ts';
import type {
  Address,
  NodeId,
  ByteReader,
  ByteWriter,
  PacketFlaw,
  PacketHeader,
  SealedHeader,
} from '../../core/index.ts';
import { SenderTable } from '../../core/transport/sender-table.ts';
import type { Keyring } from '../../core/transport/keyring.ts';
import { deriveBytes, SECRET_BYTES, type NodeKey, type SecretKey } from './secret.ts';

const CIPHER = 'aes-256-gcm';
const CIPHER_OPTIONS = { authTagLength: TAG_BYTES };
const NONCE_BYTES = 12;
const COUNTER_OFFSET = 18;
const COUNTER_BYTES = 6;

/** Enough for the longest head, an IPv6 address as text and the cluster hash. */
const AAD_BYTES_MAX = 128;

/** Each takes 42 µs: 4 % of a core. All members of a large cluster can still start at once. */
const UNKNOWN_SENDERS_PER_SECOND_MAX = 1000;

/**
 * `plain`: not encrypted. `key`: unknown key. `auth`: wrong tag. `reflected`: sent by this instance
 * itself. `unknown`: not decrypted, because too many unknown senders came at once.
 */
export type PacketCipherFlaw = PacketFlaw | 'plain' | 'key' | 'auth' | 'reflected' | 'unknown';

export interface PacketCipherOptions {
  readonly keyring: Keyring<NodeKey>;
  readonly nodeId: NodeId;
  readonly clusterHash: string;
  /** Advertised address. */
  readonly address: Address;
  /** True if this node keeps a route to the sender, as it does for members. */
  readonly keepsRouteTo: (sender: NodeId) => boolean;
  /** Milliseconds. Never goes back. */
  readonly now: () => number;
}

/** Key of one sender, derived from a key of the ring. */
interface SenderKey {
  readonly ringKey: SecretKey;
  readonly key: KeyObject;
}

/**
 * Encrypts and decrypts packets with AES-256-GCM.
 *
 * The key is derived from the ring key and the nodeId of the sender. The nonce is the sender's
 * packet counter. Each instance has a new nodeId, so no pair of key and nonce is used twice.
 *
 * The tag covers the head and the body. For messages and `gone` it also covers the sender's address
 * and the cluster hash. A hello and a welcome contain that hash in the body instead, so that a
 * wrong cluster name and a wrong key give different errors.
 */
export class PacketCipher {
  readonly #options: PacketCipherOptions;
  readonly #salt = new Uint8Array(0);
  /** Limits key derivations, because only a valid packet adds a key to the table. */
  readonly #unknownSenders = new RateLimit(UNKNOWN_SENDERS_PER_SECOND_MAX);
  /** Keys of senders of a valid packet. */
  readonly #senderKeys: SenderTable<SenderKey>;
  readonly #nonce = Buffer.alloc(NONCE_BYTES);
  readonly #aad = Buffer.alloc(AAD_BYTES_MAX);
  #ownKey: SenderKey | undefined;

  constructor(options: PacketCipherOptions) {
    this.#options = options;
    this.#senderKeys = new SenderTable({ isKept: options.keepsRouteTo });
  }

  /** Number of cached keys. */
  get size(): number {
    return this.#senderKeys.size;
  }

  /** Returns the datagram. The writer is used as a buffer. The node must use a secret key. */
  encrypt(header: PacketHeader, counter: number, body: Uint8Array, writer: ByteWriter): Uint8Array {
    const current = this.#options.keyring.current as SecretKey;
    startSealedPacket(writer, header, current.id, counter);
    const head = writer.view();
    if (this.#ownKey?.ringKey !== current) {
      this.#ownKey = { ringKey: current, key: this.#deriveKey(current, header.sender) };
    }
    const cipher = createCipheriv(CIPHER, this.#ownKey.key, this.#nonceOf(head), CIPHER_OPTIONS);
    cipher.setAAD(this.#aadOf(header.kind, head, header.claimed ?? this.#options.address));
    const sealed = cipher.update(body);
    cipher.final(); // Always empty in GCM.
    writer.bytes(sealed);
    writer.bytes(cipher.getAuthTag());
    return writer.copy();
  }

  /** Sets `reader` to the decrypted body. Never throws. */
  decrypt(data: Uint8Array, source: Address, reader: ByteReader): SealedHeader | PacketCipherFlaw {
    const header = decodeSealedHead(data, reader);
    if (typeof header === 'string') return header;
    if (header.sender === this.#options.nodeId) return 'reflected';
    const ringKey = this.#options.keyring.find(header.keyId);
    if (ringKey?.material === undefined) return 'key';
    const senderKey = this.#senderKeys.get(header.sender);
    const isCached = senderKey?.ringKey === ringKey;
    if (!isCached && !this.#mayDeriveKey(header.sender)) return 'unknown';
    const key = isCached ? senderKey.key : this.#deriveKey(ringKey, header.sender);
    const body = this.#decipher(key, data, header, source);
    if (body === undefined) return 'auth';
    if (!isCached) this.#senderKeys.set(header.sender, { ringKey, key });
    reader.reset(body);
    return header;
  }

  /** Deletes all keys that were derived from a removed key. */
  forgetKey(fingerprint: string): void {
    this.#senderKeys.deleteWhere(({ ringKey }) => ringKey.fingerprint === fingerprint);
  }

  #decipher(
    key: KeyObject,
    data: Uint8Array,
    { kind, claimed, headBytes }: SealedHeader,
    source: Address,
  ): Uint8Array | undefined {
    const end = data.length - TAG_BYTES;
    const decipher = createDecipheriv(CIPHER, key, this.#nonceOf(data), CIPHER_OPTIONS);
    decipher.setAAD(this.#aadOf(kind, data.subarray(0, headBytes), claimed ?? source));
    decipher.setAuthTag(data.subarray(end));
    const body = decipher.update(data.subarray(headBytes, end));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    return body;
  }

  #nonceOf(head: Uint8Array): Uint8Array {
    this.#nonce.set(head.subarray(COUNTER_OFFSET, COUNTER_OFFSET + COUNTER_BYTES), COUNTER_BYTES);
    return this.#nonce;
  }

  #aadOf(kind: PacketKind, head: Uint8Array, address: Address): Uint8Array {
    const aad = this.#aad;
    aad.set(head);
    if (kind === PacketKind.Hello || kind === PacketKind.Welcome) {
      return aad.subarray(0, head.length);
    }
    let end = head.length + aad.write(address, head.length, 'latin1');
    end += aad.write(this.#options.clusterHash, end, 'latin1');
    return aad.subarray(0, end);
  }

  #mayDeriveKey(sender: NodeId): boolean {
    const { keepsRouteTo, now } = this.#options;
    return keepsRouteTo(sender) || this.#unknownSenders.allow(now());
  }

  #deriveKey(ringKey: SecretKey, sender: NodeId): KeyObject {
    const bytes = deriveBytes(ringKey.material, this.#salt, `packet ${sender}`, SECRET_BYTES);
    return createSecretKey(new Uint8Array(bytes));
  }
}
