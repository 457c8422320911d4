import type { NodeId } from '../contract/identity.ts';

/** More than the nodes that start at the same time during a rolling restart. */
export const UNKNOWN_SENDERS_MAX = 128;

export interface SenderTableOptions {
  /** True if this node keeps a route to the sender, as it does for members. */
  readonly isKept: (sender: NodeId) => boolean;
  readonly unknownMax?: number | undefined;
  /** Called for each sender that was dropped because of the limit. */
  readonly onForgotten?: (sender: NodeId) => void;
}

/**
 * One value per sender. Values of members are kept. Of other senders, the newest `unknownMax` are
 * kept, and at most twice as many between two clean-ups.
 */
export class SenderTable<T> {
  readonly isKept: (sender: NodeId) => boolean;
  readonly #senders = new Map<NodeId, T>();
  readonly #unknownMax: number;
  readonly #onForgotten: ((sender: NodeId) => void) | undefined;
  #sweepAt: number;

  constructor({ isKept, unknownMax = UNKNOWN_SENDERS_MAX, onForgotten }: SenderTableOptions) {
    this.isKept = isKept;
    this.#unknownMax = unknownMax;
    this.#onForgotten = onForgotten;
    this.#sweepAt = unknownMax;
  }

  get size(): number {
    return this.#senders.size;
  }

  get(sender: NodeId): T | undefined {
    return this.#senders.get(sender);
  }

  set(sender: NodeId, value: T): void {
    if (this.#senders.size >= this.#sweepAt && !this.#senders.has(sender))
      this.#dropUnknownSenders();
    this.#senders.set(sender, value);
  }

  /** Deletes values without a call of `onForgotten`. */
  deleteWhere(matches: (value: T) => boolean): void {
    for (const [sender, value] of this.#senders) if (matches(value)) this.#senders.delete(sender);
  }

  #dropUnknownSenders(): void {
    const unknown = [...this.#senders.keys()].filter((sender) => !this.isKept(sender));
    for (const sender of unknown.slice(0, -this.#unknownMax)) {
      this.#senders.delete(sender);
      this.#onForgotten?.(sender);
    }
    this.#sweepAt = this.#senders.size + this.#unknownMax;
  }
}
