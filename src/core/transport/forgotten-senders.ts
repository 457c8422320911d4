import type { NodeId } from '../contract/identity.ts';

const BITS = 2 ** 20;

/**
 * Bloom filter of the senders with a dropped replay window. It never misses one.
 *
 * The hashes are digits of the nodeId, because that is random. With 50,000 entries, one new sender
 * in 400 is taken for a dropped one, and loses one packet.
 */
export class ForgottenSenders {
  /** Created on first use, because most nodes drop no sender. */
  #words: Uint32Array | undefined;

  add(nodeId: NodeId): void {
    const words = (this.#words ??= new Uint32Array(BITS / 32));
    for (const bit of bitsOf(nodeId)) words[bit >>> 5]! |= 1 << (bit & 31);
  }

  has(nodeId: NodeId): boolean {
    const words = this.#words;
    if (words === undefined) return false;
    return bitsOf(nodeId).every((bit) => (words[bit >>> 5]! & (1 << (bit & 31))) !== 0);
  }
}

/** Three hashes of 20 bits, each from five hexadecimal digits. */
function bitsOf(nodeId: NodeId): number[] {
  return [0, 5, 10].map((start) => Number.parseInt(nodeId.slice(start, start + 5), 16));
}
