import { UsageError } from '../errors.ts';
import type { Random } from '../random.ts';
import { FaultProbability } from './fault-probability.ts';
import { Partitions } from './partitions.ts';
import { PacketFilter } from './packet-filter.ts';
import { PacketReordering } from './packet-reordering.ts';
import { latency, type Latency, type LatencyModel } from './latency.ts';
import type { Bandwidth } from './bandwidth-queue.ts';
import { BandwidthLimits } from './bandwidth-limits.ts';
import { NO_ZONE, ZoneLatencySampler, type ZoneLatency } from './zone-latency.ts';

/** Latency, loss and bandwidth of a simulated network. */
export interface NetworkModel {
  /** One-way latency. */
  readonly latency: LatencyModel | ZoneLatency;
  /** Probability that a packet is lost, from 0 to 1. Default: 0. */
  readonly loss?: number;
  /** Fraction of packets that arrive twice. Default: 0. */
  readonly duplication?: number;
  /** Fraction of packets that are delayed, each by a random time below `byMs`. Default: 0. */
  readonly reordering?: { readonly fraction: number; readonly byMs: number };
  /** Bandwidth of each machine's link. Default: no limit. */
  readonly bandwidth?: Bandwidth;
}

/** Result of `Network.decide` if the packet is lost. */
export const LOST = -1;
/** Result of `Network.decide` if a firewall rejects the packet. */
export const REJECTED = -2;

/**
 * Decides for each packet if and when it arrives. Used by the simulator and for impairments of a
 * live node.
 *
 * Each decision draws the same number of random values. So a change of the loss or of a partition
 * does not change later latencies. The host must apply `reordering` and `links` itself, because
 * they are rarely on.
 */
export class Network<Place> {
  readonly partitions = new Partitions<Place>();
  readonly packetFilter = new PacketFilter<Place>();
  readonly reordering = new PacketReordering<Place>();
  readonly links = new BandwidthLimits<Place>();
  #latency: Latency | undefined;
  #zones: ZoneLatencySampler | undefined;
  readonly #zoneAt = new Map<Place, string>();
  readonly #loss = new FaultProbability<Place>('loss');
  readonly #delayAt = new Map<Place, number>();

  constructor(model: NetworkModel) {
    this.setLatency(model.latency);
    this.setLoss(model.loss ?? 0);
    const { bandwidth, duplication = 0, reordering } = model;
    this.reordering.setDuplication(duplication);
    if (reordering !== undefined)
      this.reordering.setReordering(reordering.fraction, reordering.byMs);
    this.links.set(bandwidth);
  }

  setLatency(model: LatencyModel | ZoneLatency): void {
    const isZoned = model.type === 'zones';
    this.#latency = isZoned ? undefined : latency(model);
    this.#zones = isZoned ? new ZoneLatencySampler(model) : undefined;
  }

  setZone(zone: string, place: Place): void {
    this.#zoneAt.set(place, zone);
  }

  /** Sets the loss for all traffic, or in addition for the traffic of one place. */
  setLoss(loss: number, place?: Place): void {
    this.#loss.set(loss, place);
  }

  /** Sets an additional latency for the traffic of one place. */
  setDelay(ms: number, place: Place): void {
    if (!(ms >= 0 && ms < Infinity)) {
      throw new UsageError('BAD_OPTION', `delay: expected 0 or more milliseconds, not ${ms}`);
    }
    if (ms === 0) this.#delayAt.delete(place);
    else this.#delayAt.set(place, ms);
  }

  /** Returns the milliseconds until a packet arrives, {@link LOST} or {@link REJECTED}. */
  decide(from: Place, to: Place, random: Random): number {
    const lossDraw = random.float();
    const delayMs = this.latencyMs(from, to, random);
    if (this.partitions.size > 0) {
      const cut = this.partitions.between(from, to);
      if (cut !== undefined) return cut === 'drop' ? LOST : REJECTED;
    }
    if (lossDraw < this.#loss.between(from, to)) return LOST;
    if (this.#delayAt.size === 0) return delayMs;
    return delayMs + (this.#delayAt.get(from) ?? 0) + (this.#delayAt.get(to) ?? 0);
  }

  /** Like `decide`, for a datagram of this size. */
  decidePacket(from: Place, to: Place, bytes: number, random: Random): number {
    const delayMs = this.decide(from, to, random);
    return this.packetFilter.isOn && this.packetFilter.drops(from, to, bytes) ? LOST : delayMs;
  }

  /** Returns a latency without loss and partitions. */
  latencyMs(from: Place, to: Place, random: Random): number {
    if (this.#latency !== undefined) return this.#latency(random);
    return this.#zones!.sampleMs(this.#zoneOf(from), this.#zoneOf(to), random);
  }

  #zoneOf(place: Place): string {
    return this.#zoneAt.get(place) ?? NO_ZONE;
  }
}
