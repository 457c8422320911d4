import type { Address } from '../../../core/index.ts';
import { InternodeDecoder } from './frames.ts';
import { decodeInitiate, encodeAccept } from './handshake.ts';
import { MessageAssembler, type InternodeMessage } from './messages.ts';

/** Decodes a connection that a node has opened to answer. */
export class AnswerStream {
  readonly #write: (bytes: Uint8Array) => void;
  readonly #messages = new MessageAssembler();
  #opening: Buffer = Buffer.alloc(0);
  #frames: InternodeDecoder | undefined;
  #from: Address = '';

  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  /** Address of the node, or an empty text before its handshake. */
  get from(): Address {
    return this.#from;
  }

  /** Returns the messages that these bytes complete, or undefined after invalid data. */
  push(chunk: Uint8Array): readonly InternodeMessage[] | undefined {
    if (this.#frames === undefined) return this.#open(chunk) ? [] : undefined;
    this.#frames.push(chunk);
    const messages: InternodeMessage[] = [];
    for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
      const completed = this.#messages.add(frame);
      if (completed === undefined) return undefined;
      messages.push(...completed);
    }
    return this.#frames.isBroken ? undefined : messages;
  }

  /** Returns false if this is no handshake of Cassandra. */
  #open(chunk: Uint8Array): boolean {
    this.#opening = Buffer.concat([this.#opening, chunk]);
    const initiate = decodeInitiate(this.#opening);
    if (initiate === 'invalid') return false;
    if (initiate === undefined) return true;
    this.#frames = new InternodeDecoder(initiate.framing);
    this.#from = initiate.from;
    this.#write(encodeAccept());
    return true;
  }
}
