/** Measures whether the items that a feature sends to one member are worth a connection. */
export class Traffic {
  #lastMs = -Infinity;
  /** Items in a row that came right after the one before. */
  #followers = 0;
  #channelUntilMs = -Infinity;

  wantsChannel(now: number): boolean {
    return now < this.#channelUntilMs;
  }

  /** In a large cluster, connections are only worth it for items that packets would delay. */
  noteItem(now: number, fitsPacket: boolean, isClusterSmall: boolean): void {
    const pauseMs = now - this.#lastMs;
    this.#lastMs = now;
    this.#followers = pauseMs < FREQUENT_MS ? this.#followers + 1 : 0;
    const isFrequent = isClusterSmall ? pauseMs < CHANNEL_MS : this.#followers >= FOLLOWERS_MIN;
    if (isFrequent || !fitsPacket) this.#channelUntilMs = now + CHANNEL_MS;
  }

  /** A connection that is open stays in use while items come. */
  noteCarried(now: number): void {
    this.#channelUntilMs = Math.max(this.#channelUntilMs, now + CHANNEL_MS / 2);
  }
}

/** The channel is used this long after frequent items: half the idle time of a connection. */
const CHANNEL_MS = 10_000;
/** An item that follows another within this time would wait for its acknowledgement. */
const FREQUENT_MS = 10;
/** Fewer come together after a loss, and with loss packets are faster than TCP. */
const FOLLOWERS_MIN = 8;
