/**
 * Detects replayed packets. Each sender numbers its packets, and each instance has a nodeId and a
 * key of its own. So a {@link ReplayWindow} per nodeId is enough.
 *
 * | sender                        | packet                                                     |
 * | ----------------------------- | ---------------------------------------------------------- |
 * | has a replay window           | is accepted if its window says `fresh`                     |
 * | is new, and is a member       | is accepted, because it names the nodeId of this instance  |
 * | is new, and is no member      | is held until the sender has answered a challenge, a hello |
 * | had a window that was dropped | is lost. A challenge follows, so that later ones pass      |
 *
 * Windows of members are never dropped. Callers check the encryption first, so a sender without the
 * key creates no state. The simulator uses the same code.
 */
import { assert } from '../errors.ts';
import { coverageMark } from '../coverage.ts';
import type { NodeId } from '../contract/identity.ts';
import { SenderTable } from './sender-table.ts';
import { PACKET_COUNTER_MAX, ReplayWindow, WINDOW_SIZE, type Freshness } from './replay-window.ts';

/**
 * `hold`: keep the packet until the sender has answered a challenge. `challenge`: drop the packet
 * and challenge the sender.
 */
export type PacketDecision = Freshness | 'hold' | 'challenge';

export class ReplayGuard {
  readonly #windows: SenderTable<ReplayWindow>;
  readonly #windowSize: number;
  readonly #forgotten = new ForgottenSenders();
  #counter = 0;
  #clockLeadMs: number | undefined;

  /**
   * @param isKept true if this node keeps a route to the sender, as it does for members
   * @param windowSize for tests
   */
  constructor(isKept: (sender: NodeId) => boolean, unknownMax?: number, windowSize = WINDOW_SIZE) {
    const onForgotten = (sender: NodeId): void => this.#forgotten.add(sender);
    this.#windows = new SenderTable({ isKept, onForgotten, unknownMax });
    this.#windowSize = windowSize;
  }

  /** Number of replay windows. */
  get size(): number {
    return this.#windows.size;
  }

  /**
   * Returns the number of the next packet that this instance sends.
   *
   * A restored virtual machine counts on from its snapshot, and its wall clock leaps when it is
   * corrected. Then all numbers are skipped that may have been used since the snapshot.
   *
   * @param clockLeadMs wall clock minus steady clock
   */
  nextCounter(clockLeadMs = 0): number {
    const leapMs = clockLeadMs - (this.#clockLeadMs ?? clockLeadMs);
    this.#clockLeadMs = clockLeadMs;
    if (leapMs > LEAP_MS) this.#counter += Math.ceil(leapMs) * PACKETS_PER_MS_MAX;
    assert(this.#counter <= PACKET_COUNTER_MAX, 'an instance has sent 2^48 packets');
    return this.#counter++;
  }

  /** Sets the first counter. A random one keeps nonces unique if a nodeId has few random bits. */
  startCounterAt(counter: number): void {
    this.#counter = counter;
  }

  /** Checks a packet to this instance, after it was decrypted. */
  checkPacket(sender: NodeId, counter: number): PacketDecision {
    const window = this.#windows.get(sender);
    if (window !== undefined) {
      const freshness = window.record(counter);
      if (freshness !== 'fresh') coverageMark(freshness);
      return freshness;
    }
    if (this.#forgotten.has(sender)) {
      coverageMark('challenge-after-forgetting');
      return 'challenge';
    }
    if (!this.#windows.isKept(sender)) {
      coverageMark('challenge');
      return 'hold';
    }
    this.#setWindow(sender, new ReplayWindow(-1, this.#windowSize)).record(counter);
    return 'fresh';
  }

  /** Checks a packet that may come from an unknown sender. */
  checkWithoutChallenge(sender: NodeId, counter: number): Freshness {
    return this.#windows.get(sender)?.record(counter) ?? 'fresh';
  }

  /**
   * Accepts packets of a sender that has proved to be running: with a welcome, or with a stream.
   *
   * If its window was dropped, it needs a welcome. Then only later packets are accepted, because
   * earlier ones may have been delivered before.
   *
   * @param counter of the welcome
   */
  acceptSender(sender: NodeId, counter?: number): void {
    const known = this.#windows.get(sender);
    if (known !== undefined) {
      if (counter !== undefined) known.record(counter);
    } else if (!this.#forgotten.has(sender)) {
      const window = this.#setWindow(sender, new ReplayWindow(-1, this.#windowSize));
      if (counter !== undefined) window.record(counter);
    } else if (counter !== undefined) {
      this.#setWindow(sender, new ReplayWindow(counter, this.#windowSize));
    }
  }

  #setWindow(sender: NodeId, window: ReplayWindow): ReplayWindow {
    this.#windows.set(sender, window);
    return window;
  }
}

/** Larger than any regular correction of a clock between two packets. */
const LEAP_MS = 1000;
/** Far more than a node sends. 2^48 numbers then last for nine years of leaps. */
const PACKETS_PER_MS_MAX = 1000;

const BITS = 2 ** 20;

/**
 * Bloom filter of the senders with a dropped replay window. It never misses one.
 *
 * The hashes are digits of the nodeId, because that is random. With 50,000 entries, one new sender
 * in 400 is taken for a dropped one, and loses one packet.
 */
export class ForgottenSenders {
  /** Created on first use, because most nodes drop no sender. */
  #words: Uint32Array | undefined;

  add(nodeId: NodeId): void {
    const words = (this.#words ??= new Uint32Array(BITS / 32));
    for (const bit of bitsOf(nodeId)) words[bit >>> 5]! |= 1 << (bit & 31);
  }

  has(nodeId: NodeId): boolean {
    const words = this.#words;
    if (words === undefined) return false;
    return bitsOf(nodeId).every((bit) => (words[bit >>> 5]! & (1 << (bit & 31))) !== 0);
  }
}

/** Three hashes of 20 bits, each from five hexadecimal digits. */
function bitsOf(nodeId: NodeId): number[] {
  return [0, 5, 10].map((start) => Number.parseInt(nodeId.slice(start, start + 5), 16));
}
