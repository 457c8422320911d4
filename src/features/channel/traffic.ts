import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { Channels } from './protocol.ts';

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

  /** For a feature that cuts its items to size. Opens the channel, if that is worth it. */
  chooseCarrier(env: MembershipEnv, channels: Channels, peer: Peer): 'channel' | 'packet' {
    if (!this.wantsChannel(env.now)) return 'packet';
    if (!channels.statusOf(peer).isOpen) {
      channels.open(env, peer);
      return 'packet';
    }
    // A connection that is open stays in use while items come.
    this.#channelUntilMs = Math.max(this.#channelUntilMs, env.now + CHANNEL_MS / 2);
    return 'channel';
  }
}

/** The channel is used this long after frequent items: half the idle time of a connection. */
const CHANNEL_MS = 10_000;
/** An item that follows another within this time would wait for its acknowledgement. */
const FREQUENT_MS = 10;
/** A shorter run of items also follows a lost packet, and on a lossy link TCP is slower. */
const FOLLOWERS_MIN = 8;
