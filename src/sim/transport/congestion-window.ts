/**
 * TCP congestion window of one direction of a connection (RFC 5681), used only on links with
 * limited bandwidth. It starts at 10 segments (RFC 6928), doubles each round trip until the first
 * loss, is halved at a loss and then grows by one segment each round trip. Maximum: 64 kB, the
 * window without scaling.
 */
export class CongestionWindow {
  #size = 10;
  #slowStartThreshold = WINDOW_MAX;
  #inFlight = 0;
  readonly #waiting: (() => void)[] = [];

  /**
   * Runs `send` at once, or in order when the window has room. Call `handleDelivery` after each.
   */
  send(send: () => void): void {
    this.#waiting.push(send);
    this.#sendWaiting();
  }

  handleDelivery(): void {
    this.#inFlight--;
    const isSlowStart = this.#size < this.#slowStartThreshold;
    this.#size = Math.min(WINDOW_MAX, this.#size + (isSlowStart ? 1 : 1 / this.#size));
    this.#sendWaiting();
  }

  /** Halves the window. The lost segment is retransmitted, so it stays in flight. */
  handleLoss(): void {
    this.#slowStartThreshold = Math.max(2, this.#size / 2);
    this.#size = this.#slowStartThreshold;
  }

  #sendWaiting(): void {
    while (this.#inFlight < Math.floor(this.#size)) {
      const send = this.#waiting.shift();
      if (send === undefined) return;
      this.#inFlight++;
      send();
    }
  }
}

/** A full packet. */
export const SEGMENT_BYTES = 1_400;

const WINDOW_MAX = Math.floor(65_536 / SEGMENT_BYTES);
