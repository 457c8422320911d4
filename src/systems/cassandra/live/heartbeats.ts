import type { Address } from '../../../core/index.ts';
import { ArrivalWindow } from '../arrival-window.ts';
import type { NodeGossip } from './gossip-states.ts';

/** States of all nodes, as one of them knows them. */
export interface GossipAnswer {
  /** Address of the node that answered. */
  readonly from: Address;
  readonly states: readonly NodeGossip[];
}

/**
 * Judges nodes by their heartbeats, as each Cassandra node does for itself: a node is dead if φ
 * exceeds 8, which takes about 18 s without a new heartbeat. Gossip contains no such judgement.
 *
 * An old heartbeat looks like a new one. So a node counts as alive only after its heartbeat has
 * advanced, and as dead if it has not within 5 s.
 *
 * Silence is counted while the answering node runs, by its own heartbeat. So a pause of that node,
 * or of this process, makes no other node look dead.
 */
export class Heartbeats {
  #nodes = new Map<Address, HeartbeatHistory>();
  #watchedMs = 0;
  #beatAtMs = 0;

  apply({ from, states }: GossipAnswer, now: number): void {
    const answering = states.find(({ address }) => address === from);
    if (answering !== undefined) this.#watch(answering, now);
    const nodes = new Map<Address, HeartbeatHistory>();
    for (const state of states) nodes.set(state.address, this.#update(state, from));
    this.#nodes = nodes;
  }

  /** Returns undefined if it is too early to judge. */
  statusOf(address: Address): 'alive' | 'dead' | undefined {
    const node = this.#nodes.get(address);
    if (node === undefined) return undefined;
    if (node.hasAdvanced) return node.arrivals.phi(this.#watchedMs) > PHI_MAX ? 'dead' : 'alive';
    return this.#watchedMs - node.sinceMs >= FIRST_ADVANCE_MAX_MS ? 'dead' : undefined;
  }

  /** Counts the time since the previous heartbeat of the answering node. */
  #watch({ address, generation, heartbeat }: NodeGossip, now: number): void {
    const before = this.#nodes.get(address);
    const beats = generation === before?.generation ? heartbeat - before.heartbeat : 0;
    if (beats < 0) return;
    this.#watchedMs += Math.min(now - this.#beatAtMs, beats * BEAT_MS);
    if (beats > 0 || generation !== before?.generation) this.#beatAtMs = now;
  }

  #update({ address, generation, heartbeat }: NodeGossip, from: Address): HeartbeatHistory {
    const sinceMs = this.#watchedMs;
    const node = this.#nodes.get(address) ?? {
      generation,
      heartbeat,
      sinceMs,
      hasAdvanced: address === from,
      arrivals: new ArrivalWindow(sinceMs, INTERVAL_MAX_MS),
    };
    if (!isNewer({ generation, heartbeat }, node)) return node;
    node.arrivals.add(this.#watchedMs);
    return { ...node, generation, heartbeat, hasAdvanced: true };
  }
}

interface Heartbeat {
  readonly generation: number;
  readonly heartbeat: number;
}

interface HeartbeatHistory extends Heartbeat {
  readonly sinceMs: number;
  readonly hasAdvanced: boolean;
  readonly arrivals: ArrivalWindow;
}

function isNewer(a: Heartbeat, b: Heartbeat): boolean {
  return a.generation === b.generation ? a.heartbeat > b.heartbeat : a.generation > b.generation;
}

const BEAT_MS = 1000;
/** Default of `phi_convict_threshold`. */
const PHI_MAX = 8;
/** Cassandra ignores longer intervals between two heartbeats. */
const INTERVAL_MAX_MS = 2000;
/** In simulations with 100 nodes, 1 of 40,000 heartbeats took longer to reach a given node. */
const FIRST_ADVANCE_MAX_MS = 5000;
