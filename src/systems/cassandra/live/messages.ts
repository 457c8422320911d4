/** Messages of version 12: a header with the verb, then a payload. */
import { ByteReader, ByteWriter } from '../../../core/index.ts';
import { readVint, writeVint } from './fields.ts';
import type { InternodeFrame } from './frames.ts';

export const Verb = { GossipSyn: 14, GossipAck: 15, EchoRequest: 31, EchoReply: 91 } as const;

export interface InternodeMessage {
  readonly verb: number;
  readonly payload: Uint8Array;
}

export function encodeMessage(
  { verb, payload }: InternodeMessage,
  id: number,
  wallMs: number,
): Uint8Array {
  const to = new ByteWriter();
  writeVint(to, id);
  to.u32(wallMs % 2 ** 32);
  writeVint(to, EXPIRY_MS);
  writeVint(to, verb);
  writeVint(to, 0); // Flags.
  writeVint(to, 0); // Number of parameters.
  writeVint(to, payload.length);
  to.bytes(payload);
  return to.view();
}

/** A day. A node drops a message that has expired by its own clock, which can be minutes ahead. */
const EXPIRY_MS = 86_400_000;

/** Puts the messages of one connection together from its frames. */
export class MessageAssembler {
  #parts: Uint8Array[] = [];
  #missingBytes = 0;

  /** Returns the messages that this frame completes, or undefined if it is not valid. */
  add({ isSelfContained, payload }: InternodeFrame): readonly InternodeMessage[] | undefined {
    if (isSelfContained) return this.#missingBytes === 0 ? decodeMessages(payload) : undefined;
    if (this.#missingBytes === 0) {
      this.#missingBytes = messageBytes(payload);
      if (this.#missingBytes === 0 || this.#missingBytes > MESSAGE_BYTES_MAX) return undefined;
    }
    this.#parts.push(payload);
    this.#missingBytes -= payload.length;
    if (this.#missingBytes > 0) return [];
    const message = Buffer.concat(this.#parts);
    this.#parts = [];
    return this.#missingBytes === 0 ? decodeMessages(message) : undefined;
  }
}

/** Enough for 5,000 nodes with 256 tokens each. */
const MESSAGE_BYTES_MAX = 32 * 2 ** 20;

function decodeMessages(data: Uint8Array): readonly InternodeMessage[] | undefined {
  const from = new ByteReader(data);
  const messages: InternodeMessage[] = [];
  while (from.left > 0) {
    const { verb, length } = readHeader(from);
    messages.push({ verb, payload: from.bytes(length) });
  }
  return from.ok ? messages : undefined;
}

/** Returns the size of a message that begins with `data`, or 0 if its header is not valid. */
function messageBytes(data: Uint8Array): number {
  const from = new ByteReader(data);
  const { length } = readHeader(from);
  return from.ok ? data.length - from.left + length : 0;
}

function readHeader(from: ByteReader): { readonly verb: number; readonly length: number } {
  readVint(from); // Id.
  from.u32(); // Time of the sender.
  readVint(from); // Expiry.
  const verb = readVint(from);
  readVint(from); // Flags.
  for (let parameters = readVint(from); parameters > 0 && from.ok; parameters--) {
    readVint(from);
    from.bytes(readVint(from));
  }
  return { verb, length: readVint(from) };
}
