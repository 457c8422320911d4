import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { countUntil } from './time-series.ts';

/** More messages than this in view hide each other, so large clusters record none. */
export const MESSAGE_NODES_MAX = 100;
/** Bounds the memory of long runs to 16 MB. */
const MESSAGES_MAX = 1_000_000;

/** Arrivals of messages in a small cluster, for drawing. */
export class MessageLog {
  readonly #times: number[] = [];
  /** Sender and receiver of each message. */
  readonly #nodes: number[] = [];

  constructor(run: ObservedRun) {
    run.observeMessages?.({
      handleSend: () => {},
      handleReceipt: (receiver, sender) => this.#add(run.elapsedMs, sender, receiver),
    });
  }

  /** Returns sender and receiver of each message that arrived after `fromMs`, up to `toMs`. */
  between(fromMs: number, toMs: number): readonly number[] {
    return this.#nodes.slice(
      2 * countUntil(this.#times, fromMs),
      2 * countUntil(this.#times, toMs),
    );
  }

  #add(atMs: number, sender: number, receiver: number): void {
    if (this.#times.length === MESSAGES_MAX) return;
    this.#times.push(atMs);
    this.#nodes.push(sender, receiver);
  }
}
