/**
 * Splits messages into chunks that fit `cluster.send`, and joins them. A chunk starts with the
 * number of its message (32 bits), its index and the number of chunks (8 bits each).
 */
import { HearsayError } from '../../core/index.ts';

export class MessageChunks {
  readonly #incomplete = new Map<string, { readonly id: number; readonly parts: Buffer[] }>();
  #lastId = 0;

  /** @throws HearsayError MESSAGE_TOO_LARGE */
  split(bytes: Buffer): Buffer[] {
    const count = Math.ceil(bytes.length / PART_BYTES);
    if (count > PARTS_MAX) {
      const text = `a message of ${bytes.length} bytes exceeds 16 MB: send smaller messages`;
      throw new HearsayError('MESSAGE_TOO_LARGE', text);
    }
    this.#lastId = (this.#lastId + 1) >>> 0;
    const chunks: Buffer[] = [];
    for (let index = 0; index < count; index++) {
      const part =
        count === 1 ? bytes : bytes.subarray(index * PART_BYTES, (index + 1) * PART_BYTES);
      const chunk = Buffer.allocUnsafe(HEADER_BYTES + part.length);
      chunk.writeUInt32BE(this.#lastId);
      chunk.writeUInt8(index, 4);
      chunk.writeUInt8(count, 5);
      chunk.set(part, HEADER_BYTES);
      chunks.push(chunk);
    }
    return chunks;
  }

  /** Returns the message with its last chunk. Drops a message if a chunk is missing. */
  join(from: string, payload: unknown): Buffer | undefined {
    if (!(payload instanceof Uint8Array) || payload.length < HEADER_BYTES) return undefined;
    const chunk = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
    const [id, index, count] = [chunk.readUInt32BE(), chunk.readUInt8(4), chunk.readUInt8(5)];
    const known = this.#incomplete.get(from);
    const parts = known?.id === id ? known.parts : [];
    this.forget(from);
    if (index !== parts.length || count > PARTS_MAX) return undefined;
    if (parts.push(chunk.subarray(HEADER_BYTES)) >= count) {
      return parts.length === 1 ? parts[0] : Buffer.concat(parts);
    }
    this.#incomplete.set(from, { id, parts });
    return undefined;
  }

  forget(from: string): void {
    this.#incomplete.delete(from);
  }
}

const HEADER_BYTES = 6;
/** Below the 1 MiB of `cluster.send`. */
const PART_BYTES = 1_000_000;
/** Half of the queue that a node has for one member. */
const PARTS_MAX = 16;
