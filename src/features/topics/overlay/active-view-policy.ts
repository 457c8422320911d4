/**
 * Rules for opening links: the active view of HyParView (Leitão, Pereira, Rodrigues 2007). The
 * member list replaces its passive view, so there are no random walks and no shuffles.
 *
 * Links are symmetric. A node requests links while it has fewer than six, and grants them while it
 * has fewer than eight. A full node grants only urgent requests, and ends another link for them. Up
 * to nine nodes form a full mesh.
 */
import type { Random } from '../../../core/index.ts';

/** `urge`: a full node grants it too, but at most every {@link SWAP_MS}. */
export type LinkPriority = 'ask' | 'urge';

/** `swap`: grant the link and end another one. */
export type LinkDecision = 'grant' | 'swap' | 'refuse';

/** Number of links that a node requests, by number of live members. */
export function degreeTarget(live: number): number {
  return live <= MESH_MAX ? Math.max(0, live - 1) : DEGREE_MIN;
}

/** Number of links up to which a node grants every request. */
export function degreeMax(live: number): number {
  return Math.max(DEGREE_MAX, degreeTarget(live));
}

export class ActiveViewPolicy {
  #lastSwapMs = -Infinity;

  priorityFor(degree: number): LinkPriority {
    return degree < DEGREE_LOW ? 'urge' : 'ask';
  }

  decide(now: number, degree: number, live: number, priority: LinkPriority): LinkDecision {
    if (degree < degreeMax(live)) return 'grant';
    if (priority === 'ask' || now - this.#lastSwapMs < SWAP_MS) return 'refuse';
    this.#lastSwapMs = now;
    return 'swap';
  }
}

/**
 * True if this node must request a link to one of the members that returned from the dead. Of all
 * nodes that see them return, about {@link BRIDGES} do so.
 */
export function shouldBridge(returned: number, live: number, random: Random): boolean {
  return random.float() * live < returned * BRIDGES;
}

/** A random graph of this degree is almost surely connected, even with a million nodes. */
const DEGREE_MIN = 6;
const DEGREE_MAX = 8;
/** In larger clusters a full mesh would exceed `DEGREE_MAX`. */
export const MESH_MAX = DEGREE_MAX + 1;
/** With fewer links, a few failures could isolate the node. */
const DEGREE_LOW = 3;
/** Each swap costs the full node one of its links. */
const SWAP_MS = 500;
const BRIDGES = 4;
