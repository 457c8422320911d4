/**
 * Model of transmit-limited gossip, as in memberlist and Serf. In each round a node sends the event
 * to three random members, until it has sent it 4 · ⌈log10(N + 1)⌉ times. Nothing is acknowledged
 * or retransmitted. The constants are memberlist's for a LAN.
 *
 * The model sends one event among idle nodes that know each other.
 */
import { Xoshiro128 } from '../../src/core/index.ts';

export interface TransmitLimitedOptions {
  readonly nodes: number;
  /** Fraction of packets lost, 0 … 1. */
  readonly loss: number;
  /** One-way latency; must be less than a round. */
  readonly latencyMs: number;
  readonly seed: number;
  /** Index of the publisher; default 0. */
  readonly origin?: number;
  /** False if a packet sent `atMs` after publishing cannot reach the other node. Default: true. */
  readonly reaches?: (from: number, to: number, atMs: number) => boolean;
}

export interface TransmitLimitedRun {
  /** Number of copies sent. */
  readonly copies: number;
  /** Time of the last delivery. */
  readonly lastMs: number;
  /** Number of nodes that never received the event. */
  readonly missed: number;
  /** Time of delivery at each node after publishing; Infinity if it never came. */
  readonly knownMs: readonly number[];
}

export function transmitLimited(options: TransmitLimitedOptions): TransmitLimitedRun {
  const { latencyMs, loss, nodes, origin = 0, reaches = () => true, seed } = options;
  const random = new Xoshiro128(seed, 'transmit-limited');
  const copiesMax = LAMBDA * String(nodes).length;
  const phases = Array.from({ length: nodes }, () => random.float() * INTERVAL_MS);
  // Nodes take turns by their phase. A packet arrives before the next turn of the same node,
  // because the latency is less than a round.
  const order = [...phases.keys()].toSorted((a, b) => phases[a]! - phases[b]!);
  const sentCounts = new Uint16Array(nodes);
  const knownMs: number[] = Array.from({ length: nodes }, () => Infinity);
  knownMs[origin] = 0;
  let copies = 0;
  for (let round = 0, active = 1; active > 0; round++) {
    active = 0;
    for (const node of order) {
      if (knownMs[node] === Infinity || sentCounts[node]! >= copiesMax) continue;
      active++;
      const nowMs = round * INTERVAL_MS + phases[node]!;
      if (knownMs[node]! > nowMs) continue;
      for (const to of othersOf(node, Math.min(FANOUT, nodes - 1), nodes, random)) {
        if (sentCounts[node] === copiesMax) break;
        sentCounts[node]!++;
        copies++;
        if (random.float() < loss || !reaches(node, to, nowMs)) continue;
        knownMs[to] = Math.min(knownMs[to]!, nowMs + latencyMs);
      }
    }
  }
  const known = knownMs.filter((ms) => ms < Infinity);
  return { copies, lastMs: Math.max(...known), missed: nodes - known.length, knownMs };
}

/** Draws `count` different nodes. */
function othersOf(node: number, count: number, nodes: number, random: Xoshiro128): Set<number> {
  const others = new Set<number>();
  while (others.size < count) {
    const other = random.below(nodes);
    if (other !== node) others.add(other);
  }
  return others;
}

const FANOUT = 3;
const INTERVAL_MS = 200;
const LAMBDA = 4;
