import { Xoshiro128 } from '../../core/index.ts';
import { DROPPED } from '../../core/network/bandwidth-queue.ts';
import type { SimNode } from '../engine/sim-node.ts';
import type { SimWorld } from '../engine/world.ts';

/**
 * Adds the delays of reordering and of limited bandwidth. Traffic passes the sender's link first
 * and the receiver's link last. The network has already decided the latency between them, and
 * whether the packet is lost.
 */
export class TrafficShaper<P, E> {
  readonly #world: SimWorld<P, E>;

  constructor(world: SimWorld<P, E>) {
    this.#world = world;
  }

  /**
   * Delivers a packet, which may be overtaken or arrive twice. `to` is the index of the receiver.
   */
  deliverPacket(
    from: SimNode<P, E>,
    to: number,
    bytes: number,
    travelMs: number,
    arrive: () => void,
  ): void {
    const { counters, network } = this.#world;
    const lost = (): void => void counters.packetsLost++;
    if (!network.reordering.isOn) {
      this.deliver(from, to, bytes, travelMs, arrive, lost);
      return;
    }
    const random = this.#reorderingRandomOf(from);
    const { heldMs, isDuplicated } = network.reordering.decide(from.index, to, random);
    const copyMs = network.latencyMs(from.index, to, random);
    this.deliver(from, to, bytes, travelMs + heldMs, arrive, lost);
    if (isDuplicated) this.#deliverToReceiver(to, bytes, copyMs, arrive, lost);
  }

  /**
   * Delivers traffic through both links. Calls `dropped` instead of `arrive` if a queue is full.
   */
  deliver(
    from: SimNode<P, E>,
    to: number,
    bytes: number,
    travelMs: number,
    arrive: () => void,
    dropped: () => void,
  ): void {
    const { network, now } = this.#world;
    const waitMs = network.links.linkOf(from.index)?.up.enqueue(now, bytes) ?? 0;
    if (waitMs === DROPPED) dropped();
    else this.#deliverToReceiver(to, bytes, waitMs + travelMs, arrive, dropped);
  }

  #deliverToReceiver(
    to: number,
    bytes: number,
    delayMs: number,
    arrive: () => void,
    dropped: () => void,
  ): void {
    const world = this.#world;
    world.runAfter(delayMs, () => {
      const waitMs = world.network.links.linkOf(to)?.down.enqueue(world.now, bytes) ?? 0;
      if (waitMs === DROPPED) dropped();
      else if (waitMs === 0) arrive();
      else world.runAfter(waitMs, arrive);
    });
  }

  /** A separate random stream, so that a run without reordering stays the same. */
  #reorderingRandomOf(node: SimNode<P, E>): Xoshiro128 {
    node.reorderingRandom ??= new Xoshiro128(this.#world.seed, `disorder of ${node.name}`);
    return node.reorderingRandom;
  }
}
