import { LOST, REJECTED } from '../../core/network/network.ts';
import { DIAL_TIMEOUT_MS } from '../../core/transport/connection-rules.ts';
import { SEGMENT_BYTES, type CongestionWindow } from './congestion-window.ts';
import type { SimNode } from '../engine/sim-node.ts';
import type { TrafficShaper } from './traffic-shaper.ts';
import type { SimWorld } from '../engine/world.ts';

/** First retransmission timeout: Linux's minimum (TCP_RTO_MIN). It doubles with each try. */
export const RETRANSMIT_MS = 200;

/** The same for a SYN, because no round trip is known yet (RFC 6298). */
const SYN_RETRANSMIT_MS = 1_000;

/** As Linux does for a closed socket: 100 s. A host gives up an open one earlier. */
const RETRANSMISSIONS_MAX = 8;

/** Size of a segment without data: IPv6 and TCP headers without options. */
export const SEGMENT_HEADER_BYTES = 60;

/** One segment: a SYN, or the bytes of one message. */
export interface Segment {
  /** Matters only if links are limited. */
  readonly bytes: number;
  /** False if the segment is no longer needed. Called before each try. */
  isWanted(): boolean;
  /**
   * Runs at the receiving machine for all of the message, or for a first part. Returns false if the
   * machine does not answer, so that the segment is retransmitted.
   */
  handleArrival(isWhole: boolean): boolean;
  /** Runs if a firewall refused in place of the receiver. */
  handleRejection(): void;
  /** Runs for each try without an answer. The kernel itself tells a process nothing. */
  handleLoss?(): void;
  /** Only of a SYN: runs if the host has given up the dial. */
  handleTimeout?(): void;
}

interface SegmentInFlight<P, E> {
  readonly from: SimNode<P, E>;
  /** Index of the receiver. */
  readonly to: number;
  readonly segment: Segment;
  /** The window that limits this segment, if links are limited. */
  readonly congestionWindow: CongestionWindow | undefined;
  readonly sinceMs: number;
}

/**
 * Sends segments and retransmits them, with doubling pauses, until they are answered or unwanted.
 *
 * On limited links, a message is cut into segments, of which a congestion window is in flight.
 * Acknowledgements are delayed, but take no bandwidth.
 */
export class TcpSegments<P, E> {
  readonly #world: SimWorld<P, E>;
  readonly #trafficShaper: TrafficShaper<P, E>;

  constructor(world: SimWorld<P, E>, trafficShaper: TrafficShaper<P, E>) {
    this.#world = world;
    this.#trafficShaper = trafficShaper;
  }

  /** `congestionWindow` is that of the connection, if links are limited. */
  send(
    from: SimNode<P, E>,
    to: number,
    segment: Segment,
    congestionWindow?: CongestionWindow,
  ): void {
    if (congestionWindow === undefined) {
      this.#transmit(
        { from, to, segment, congestionWindow: undefined, sinceMs: this.#world.now },
        0,
      );
      return;
    }
    let left = Math.ceil(segment.bytes / SEGMENT_BYTES);
    for (let start = 0; start < segment.bytes; start += SEGMENT_BYTES) {
      const piece: Segment = {
        bytes: Math.min(SEGMENT_BYTES, segment.bytes - start),
        isWanted: () => segment.isWanted(),
        handleArrival: () => {
          if (!segment.handleArrival(left === 1)) return false;
          left--;
          return true;
        },
        handleRejection: () => segment.handleRejection(),
        handleLoss: () => segment.handleLoss?.(),
      };
      congestionWindow.send(() => {
        this.#transmit({ from, to, segment: piece, congestionWindow, sinceMs: this.#world.now }, 0);
      });
    }
  }

  /**
   * Sends a reply at once. Returns false if it is lost; a retransmission will then request another.
   */
  sendReply(from: SimNode<P, E>, to: number, run: () => void): boolean {
    const delayMs = this.#world.network.decide(from.index, to, from.networkRandom);
    if (delayMs < 0) return false;
    this.#deliverReply(from, to, delayMs, run);
    return true;
  }

  #deliverReply(from: SimNode<P, E>, to: number, delayMs: number, run: () => void): void {
    this.#trafficShaper.deliver(from, to, SEGMENT_HEADER_BYTES, delayMs, run, () => {
      this.#world.runAfter(RETRANSMIT_MS, () => this.#deliverReply(from, to, delayMs, run));
    });
  }

  #transmit(sending: SegmentInFlight<P, E>, tries: number): void {
    const { from, to, segment, congestionWindow } = sending;
    if (!segment.isWanted()) return;
    const { network } = this.#world;
    const delayMs = network.decide(from.index, to, from.networkRandom);
    if (delayMs === REJECTED) {
      const backMs = network.latencyMs(from.index, to, from.networkRandom);
      const roundTripMs = backMs + network.latencyMs(from.index, to, from.networkRandom);
      this.#world.runAfter(roundTripMs, () => {
        if (segment.isWanted()) segment.handleRejection();
      });
    } else if (delayMs === LOST) {
      this.#retransmit(sending, tries);
    } else {
      const retransmit = (): void => this.#retransmit(sending, tries);
      const arrive = (): void => {
        if (!segment.isWanted()) return;
        if (!segment.handleArrival(true)) retransmit();
        else if (congestionWindow !== undefined)
          this.#world.runAfter(delayMs, () => congestionWindow.handleDelivery());
      };
      this.#trafficShaper.deliver(from, to, segment.bytes, delayMs, arrive, retransmit);
    }
  }

  #retransmit(sending: SegmentInFlight<P, E>, tries: number): void {
    const { segment, congestionWindow, sinceMs } = sending;
    const { now } = this.#world;
    congestionWindow?.handleLoss();
    segment.handleLoss?.();
    const isSyn = segment.handleTimeout !== undefined;
    const afterMs = (isSyn ? SYN_RETRANSMIT_MS : RETRANSMIT_MS) * ((2 << tries) - 1);
    if (!isSyn || afterMs < DIAL_TIMEOUT_MS) {
      if (tries === RETRANSMISSIONS_MAX) return;
      const delayMs = Math.max(0, sinceMs + afterMs - now);
      this.#world.runAfter(delayMs, () => this.#transmit(sending, tries + 1));
      return;
    }
    this.#world.runAfter(Math.max(0, sinceMs + DIAL_TIMEOUT_MS - now), () => {
      if (segment.isWanted()) segment.handleTimeout?.();
    });
  }
}
