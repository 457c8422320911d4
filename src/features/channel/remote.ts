import type { NodeId } from '../../core/index.ts';
import type { Channel } from './channel.ts';

/** An instance that this node has a channel with, and what is known about the way there. */
export class Remote {
  name: string;
  readonly nodeId: NodeId;
  /** Names its sends in failures and timers. */
  readonly token: number;
  readonly channel: Channel;
  /** `silent`: it has not replied yet. `older`: it is only known to read `direct-fragments`. */
  release: 'silent' | 'older' | 'current' = 'silent';
  /** True if it has replied to the hello as an older release does. */
  lacksChannels = false;
  /** True from a batch over a direct connection until the channel stalls. */
  isOpen = false;
  /** True if nothing was acknowledged for seconds, at the last check. */
  isStalled = false;
  /** The member that passes batches on, while no direct one arrives. */
  relay: Remote | undefined;
  /** True once the application knows about the relay. */
  isRelayReported = false;
  usedMs: number;
  /** Time of the last batch over a direct connection. */
  batchMs = -Infinity;
  /** Time of the last sign of life over a direct way, by packet or by stream. */
  heardMs = -Infinity;
  /** True if a send has failed since the last batch arrived. */
  hasFailed = false;
  /** Start of the attempt to open the channel, and the time when it is given up. */
  openingSinceMs = Infinity;
  openingUntilMs = -Infinity;
  /** True if that attempt also looks for a relay. */
  wantsRelay = false;
  askedMs = -Infinity;
  /** Time at which the direct way was last tried beside the relay. */
  triedMs = -Infinity;
  /** Messages queued in this turn of the event loop. */
  #turnMessages = 0;
  /** Until then, the first message of a turn probably has followers, and waits for them. */
  #burstUntilMs = -Infinity;
  /** Bytes of batches that may still be in the queue of the host. */
  hostBytes = 0;
  /** The part of them for which `afterSent` was called. */
  awaitedBytes = 0;
  /** Bytes received since the last acknowledgement. */
  receivedBytes = 0;

  constructor(name: string, nodeId: NodeId, token: number, channel: Channel, now: number) {
    this.name = name;
    this.nodeId = nodeId;
    this.token = token;
    this.channel = channel;
    this.usedMs = now;
  }

  get isRelayed(): boolean {
    return this.relay !== undefined && this.release === 'current';
  }

  /** True if batches with all types of messages get there, directly or through a relay. */
  get hasWay(): boolean {
    return this.isOpen || this.isRelayed;
  }

  /** Counts a message. Returns true if a batch should leave before the end of the turn. */
  countMessage(now: number): boolean {
    return ++this.#turnMessages === (now < this.#burstUntilMs ? EARLY_MESSAGES : 1);
  }

  endTurn(now: number): void {
    this.#burstUntilMs = this.#turnMessages > 2 ? now + BURST_MS : -Infinity;
    this.#turnMessages = 0;
  }

  /** Drops what is queued, and closes the channel. */
  reset(): void {
    this.channel.clear();
    this.isOpen = false;
    this.relay = undefined;
    this.openingUntilMs = -Infinity;
  }

  /** Time for which this node has waited for the other side. */
  silentMs(now: number): number {
    const openingMs = now < this.openingUntilMs ? now - this.openingSinceMs : 0;
    return Math.max(this.channel.silentMs(now), openingMs);
  }
}

/** Longer than the pause between two turns of a program that sends at its full rate. */
export const BURST_MS = 2;
/** They take four times as long as their frame. The receiver works on them while more are made. */
const EARLY_MESSAGES = 32;
