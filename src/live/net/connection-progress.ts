import { IDLE_MS, RECEIPT_MS, SILENCE_MS } from '../../core/transport/connection-rules.ts';
import type { FrameSocket } from './frame-socket.ts';

/** Maximum duration of one received frame, and of a time without progress in sending. */
const STALL_MS = 10_000;

/** Tells from the times of input and output if a connection is idle, silent or stalled. */
export class ConnectionProgress {
  readonly #wire: FrameSocket;
  #hasOpened = false;
  /** Time of the last bytes, and of the last complete frame. */
  #receivedAt = -Infinity;
  #frameReceivedAt: number;
  #partialFrameSince = Infinity;
  #owedSince = Infinity;
  #drainedBytes = 0;
  #drainedAt: number;
  #wasBackedUp = false;

  constructor(wire: FrameSocket, now: number) {
    this.#wire = wire;
    this.#frameReceivedAt = now;
    this.#drainedAt = now;
  }

  /** Time of the last frame in either direction. */
  get lastFrameAt(): number {
    return Math.max(this.#frameReceivedAt, this.#wire.writtenAt);
  }

  /** Start of the wait for an answer. Infinity if the other node owes none. */
  get owedSince(): number {
    return this.#owedSince;
  }

  get hasReceived(): boolean {
    return this.#receivedAt > -Infinity;
  }

  get hasPartialFrame(): boolean {
    return this.#partialFrameSince < Infinity;
  }

  /** An `open` frame is always answered, but a connection without encryption has no receipts. */
  get isAnswerCertain(): boolean {
    return !this.#hasOpened || this.#wire.frames.hasReceipts;
  }

  /** True if an answer is owed and will come, unless the connection is broken. */
  get awaitsAnswer(): boolean {
    return this.#owedSince < Infinity && this.isAnswerCertain;
  }

  /** Call when a dialler has connected, and for each input until the `open` frame. */
  awaitOpen(now: number): void {
    this.#owedSince = now;
  }

  handleOpened(): void {
    this.#hasOpened = true;
    this.#owedSince = Infinity;
  }

  /** Call after a message was written to the open connection. */
  handleSent(): void {
    const { writtenAt } = this.#wire;
    if (writtenAt - this.#receivedAt >= RECEIPT_MS)
      this.#owedSince = Math.min(this.#owedSince, writtenAt);
  }

  handleBytes(now: number): void {
    this.#receivedAt = now;
    this.#owedSince = Infinity;
  }

  handleFrame(): void {
    this.#frameReceivedAt = this.#receivedAt;
    this.#partialFrameSince = Infinity;
  }

  handlePartialFrame(now: number): void {
    this.#partialFrameSince = Math.min(this.#partialFrameSince, now);
  }

  /** True if the bytes of a message that have just arrived need a receipt. */
  get isReceiptDue(): boolean {
    return this.#wire.frames.hasReceipts && this.#receivedAt - this.#wire.writtenAt >= RECEIPT_MS;
  }

  isSilent(now: number, forMs: number = SILENCE_MS): boolean {
    return now - this.#owedSince > forMs;
  }

  isIdle(now: number): boolean {
    return now - Math.min(this.lastFrameAt, this.#owedSince) > IDLE_MS;
  }

  isInputStalled(now: number): boolean {
    return now - this.#partialFrameSince > STALL_MS;
  }

  /** Returns true if bytes wait, but for a long time none was sent and no receipt came. */
  checkOutputStalled(now: number): boolean {
    const { bytesFlushed, isBackedUp, frames } = this.#wire;
    const hasDrained = bytesFlushed !== this.#drainedBytes;
    // Without receipts, only room in the kernel's full buffer shows that a slow link works.
    if (hasDrained && this.#wasBackedUp && !this.isAnswerCertain) this.#owedSince = Infinity;
    this.#wasBackedUp = isBackedUp;
    this.#drainedBytes = bytesFlushed;
    if (hasDrained || !isBackedUp) this.#drainedAt = now;
    else if (frames.hasReceipts) this.#drainedAt = Math.max(this.#drainedAt, this.#receivedAt);
    return now - this.#drainedAt > STALL_MS;
  }
}
