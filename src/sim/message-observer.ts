import type { Peer } from '../core/index.ts';

/** Observes the messages of all protocols in a run. */
export interface MessageObserver {
  /** Called before a message is sent. `bytes` includes the envelope. `receiver` is −1 if none. */
  handleSend(message: unknown, bytes: number, node: number, to: Peer, receiver: number): void;
  /** Called before a node handles a message. Both nodes are numbers in the order of `add`. */
  handleReceipt(node: number, sender: number, message: unknown): void;
}
