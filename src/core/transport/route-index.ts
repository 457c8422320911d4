import { hashText } from '../random.ts';
import type { Address, NodeId } from '../contract/identity.ts';

const EMPTY = -1;

/** A power of two. At most half of the table is used. */
const INITIAL_TABLE_LENGTH = 64;

/**
 * Hash table from (address, nodeId) to a slot, with linear probing and backward-shift deletion
 * (Knuth, TAOCP 3, algorithm 6.4 R). It needs 16 bytes per route. A Map with joined strings as keys
 * needs about 90, too much for simulations with 1,000,000 nodes.
 */
export class RouteIndex {
  /** Indexed by slot, like `nodeIds`. */
  readonly addresses: Address[] = [];
  readonly nodeIds: NodeId[] = [];
  readonly #hashes: number[] = [];
  #table = new Int32Array(INITIAL_TABLE_LENGTH).fill(EMPTY);
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** Returns −1 for an unknown route. */
  find(address: Address, nodeId: NodeId): number {
    const mask = this.#table.length - 1;
    for (let at = hashOf(address, nodeId) & mask; ; at = (at + 1) & mask) {
      const slot = this.#table[at]!;
      if (slot === EMPTY) return -1;
      if (this.nodeIds[slot] === nodeId && this.addresses[slot] === address) return slot;
    }
  }

  /** Adds a new route. The slot must be free. */
  add(slot: number, address: Address, nodeId: NodeId): void {
    if (2 * (this.#count + 1) > this.#table.length) this.#grow();
    this.addresses[slot] = address;
    this.nodeIds[slot] = nodeId;
    this.#hashes[slot] = hashOf(address, nodeId);
    this.#insert(slot);
    this.#count++;
  }

  remove(slot: number): void {
    const table = this.#table;
    const mask = table.length - 1;
    let hole = this.#hashes[slot]! & mask;
    while (table[hole] !== slot) hole = (hole + 1) & mask;
    for (let at = (hole + 1) & mask; table[at] !== EMPTY; at = (at + 1) & mask) {
      const home = this.#hashes[table[at]!]! & mask;
      // An entry must not move to a position before its home.
      if (((at - home) & mask) < ((at - hole) & mask)) continue;
      table[hole] = table[at]!;
      hole = at;
    }
    table[hole] = EMPTY;
    this.addresses[slot] = '';
    this.nodeIds[slot] = '';
    this.#count--;
  }

  #insert(slot: number): void {
    const mask = this.#table.length - 1;
    let at = this.#hashes[slot]! & mask;
    while (this.#table[at] !== EMPTY) at = (at + 1) & mask;
    this.#table[at] = slot;
  }

  #grow(): void {
    const old = this.#table;
    this.#table = new Int32Array(2 * old.length).fill(EMPTY);
    for (const slot of old) if (slot !== EMPTY) this.#insert(slot);
  }
}

function hashOf(address: Address, nodeId: NodeId): number {
  return hashText(nodeId, hashText(address));
}
