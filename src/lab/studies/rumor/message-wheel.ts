/**
 * Messages of two 32-bit numbers by the tick of their arrival: a timing wheel without objects. Used
 * blocks are reused, so it needs memory only for the messages on their way.
 */
export class MessageWheel {
  /** Blocks of each tick. */
  readonly #blocks: Uint32Array[][];
  /** Numbers in the last block of each tick. */
  readonly #lengths: Int32Array;
  readonly #free: Uint32Array[] = [];
  #now = 0;

  /** @param ticks one more than the longest delay */
  constructor(ticks: number) {
    this.#blocks = Array.from({ length: ticks }, () => []);
    this.#lengths = new Int32Array(ticks).fill(BLOCK);
  }

  /** @param delay in ticks; with 0 the message joins those of the current tick */
  push(delay: number, first: number, second: number): void {
    let tick = this.#now + delay;
    if (tick >= this.#blocks.length) tick -= this.#blocks.length;
    const blocks = this.#blocks[tick]!;
    let length = this.#lengths[tick]!;
    if (length === BLOCK) {
      blocks.push(this.#free.pop() ?? new Uint32Array(BLOCK));
      length = 0;
    }
    const block = blocks[blocks.length - 1]!;
    block[length] = first;
    block[length + 1] = second;
    this.#lengths[tick] = length + 2;
  }

  /** Handles the messages of the current tick in the order of `push`, then moves to the next. */
  advance(handle: (first: number, second: number) => void): void {
    const now = this.#now;
    const blocks = this.#blocks[now]!;
    for (let i = 0; i < blocks.length; i++) {
      const block = blocks[i]!;
      // The last block can grow, because `handle` may add messages.
      for (let j = 0; j < (i < blocks.length - 1 ? BLOCK : this.#lengths[now]!); j += 2) {
        handle(block[j]!, block[j + 1]!);
      }
      this.#free.push(block);
    }
    this.#blocks[now] = [];
    this.#lengths[now] = BLOCK;
    this.#now = now + 1 === this.#blocks.length ? 0 : now + 1;
  }

  /** Drops all messages. */
  clear(): void {
    for (let tick = 0; tick < this.#blocks.length; tick++) this.advance(() => {});
  }
}

/** Numbers in a block: 2 kB. Larger ones waste memory, smaller ones take time. */
const BLOCK = 512;
