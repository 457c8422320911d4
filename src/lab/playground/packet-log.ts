/** Each message of a small cluster, with its way through the network. */
import type { Address, Peer } from '../../core/index.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import { addressOf } from '../../sim/simulation.ts';
import {
  packetContent,
  type PacketContent,
  type PacketContext,
  type PacketDesign,
} from './packet-content.ts';
import { PRESETS } from './presets.ts';
import { latencyOf, type PlaygroundSettings } from './settings.ts';
import { countUntil } from './time-series.ts';

interface Journey {
  readonly from: number;
  readonly to: number;
  readonly sentMs: number;
  /** Time of arrival. A lost packet has vanished by then. */
  readonly endMs: number;
  readonly isLost: boolean;
  /** True if it goes by TCP. */
  readonly isStreamed: boolean;
}

export interface Packet extends Journey, PacketContent {
  /** Unique in its run. */
  readonly id: number;
}

/** Keeps the message itself, because messages share their parts and most are never shown. */
interface Sent extends PacketContext {
  readonly id: number;
  readonly message: object;
  readonly journey: Journey;
}

/** Bounds the memory of long runs. */
const PACKETS_MAX = 200_000;
/** Keeps packets visible in a network without latency. */
const FLIGHT_MS_MIN = 1;

/** Longest time for which a packet is on its way. */
export function flightMsMax(settings: PlaygroundSettings): number {
  return Math.max(FLIGHT_MS_MIN, latencyOf(settings).maxMs);
}

export function packetDesign({ preset, question }: PlaygroundSettings): PacketDesign {
  return question === 'news' ? 'rumor' : PRESETS[preset].members.design;
}

export class PacketLog {
  readonly #design: PacketDesign;
  readonly #run: ObservedRun;
  readonly #flightMsMax: number;
  /** Both in the order of sending. */
  readonly #packets: Sent[] = [];
  readonly #times: number[] = [];
  /** Time of sending of the messages that did not leave as a packet, so they go by TCP. */
  readonly #streamed = new WeakMap<object, number>();
  readonly #names = new Map<Peer | Address, string>();
  readonly #nameOf = (node: Peer | Address): string => this.#names.get(node) ?? String(node);
  /** The pull that a node is handling. */
  #pull: Pick<Journey, 'from' | 'to' | 'endMs'> | undefined;

  constructor(run: ObservedRun, settings: PlaygroundSettings) {
    this.#run = run;
    this.#flightMsMax = flightMsMax(settings);
    this.#design = packetDesign(settings);
    for (const { index, name, self } of run.hosts)
      this.#names.set(self, name).set(addressOf(index), name);
  }

  /** Returns the packets that are on their way at a time. */
  at(atMs: number): readonly Packet[] {
    return this.#flyingAt(atMs).map((sent) => ({
      id: sent.id,
      ...sent.journey,
      ...packetContent(this.#design, sent.message, sent),
    }));
  }

  /** Returns the first time from `atMs` on at which a packet is, or may be, on its way. */
  quietUntil(atMs: number): number {
    if (this.#flyingAt(atMs).length > 0) return atMs;
    return this.#times[countUntil(this.#times, atMs)] ?? this.#run.elapsedMs;
  }

  handleSend(message: object): void {
    this.#streamed.set(message, this.#run.elapsedMs);
  }

  handlePacket(message: object, from: number, to: number, latencyMs: number): void {
    this.#streamed.delete(message);
    const sentMs = this.#run.elapsedMs;
    const isLost = latencyMs < 0;
    const endMs = sentMs + (isLost ? this.#flightMsMax : Math.max(FLIGHT_MS_MIN, latencyMs));
    this.#add(message, { from, to, sentMs, endMs, isLost, isStreamed: false });
  }

  /** Adds the last flight of a message by TCP, without its handshake and retransmissions. */
  handleReceipt(message: object, from: number, to: number): void {
    const isPull = 'type' in message && message.type === 'pull';
    this.#pull = isPull ? { from, to, endMs: this.#run.elapsedMs } : undefined;
    const queuedMs = this.#streamed.get(message);
    if (queuedMs === undefined) return;
    const { elapsedMs } = this.#run;
    const sentMs = Math.max(queuedMs, elapsedMs - this.#flightMsMax);
    const endMs = Math.max(elapsedMs, sentMs + FLIGHT_MS_MIN);
    this.#add(message, { from, to, sentMs, endMs, isLost: false, isStreamed: true });
  }

  #flyingAt(atMs: number): readonly Sent[] {
    const first = countUntil(this.#times, atMs - this.#flightMsMax);
    return this.#packets
      .slice(first, countUntil(this.#times, atMs))
      .filter(({ journey }) => journey.endMs > atMs);
  }

  #add(message: object, journey: Journey): void {
    const { from, sentMs, to } = journey;
    const id = this.#times.length;
    if (from < 0 || to < 0 || id === PACKETS_MAX) return;
    const host = this.#run.hosts[from]!;
    this.#names.set(host.self, host.name); // A restart gives a node another route.
    const pull = this.#pull;
    const isReply = pull?.from === to && pull.to === from && pull.endMs === sentMs;
    const place = countUntil(this.#times, sentMs);
    this.#times.splice(place, 0, sentMs);
    this.#packets.splice(place, 0, { id, message, journey, isReply, nameOf: this.#nameOf });
  }
}
