/**
 * Identities. A *member* is a name. An *instance* is one run of the member's process: each start
 * draws a random {@link NodeId}.
 *
 * A {@link Peer} is an interned (address, nodeId): the route to one instance as a small number.
 */

/** Random ID that a node gets each time it starts: 64 bits, as 16 lowercase hex digits. */
export type NodeId = string;

/** Wildcard nodeId, for a route where only the address is known. */
export const ANYONE: NodeId = '0000000000000000';

/** IP address and port in canonical form: `10.0.0.4:7946` or `[2001:db8::1]:7946`. */
export type Address = string;

/**
 * Route to one instance: an interned pair of advertised address and nodeId.
 *
 * The value is slot + reuse count · 2^24, so it never repeats. Index arrays by the slot.
 */
export type Peer = number;

/** No route. Never passed to a host. */
export const NOBODY: Peer = -1;

const SLOTS = 2 ** 24;

/** Dense part of a Peer, for indexing arrays: 0 … 2^24 − 1. */
export function slotOf(peer: Peer): number {
  return peer % SLOTS;
}

/** Address table that interns the routes of a process or simulation. */
export interface Book {
  /** Interns a route. It expires when this handler returns, unless retained by `Env.keep`. */
  peer(address: Address, nodeId: NodeId): Peer;
  addressOf(peer: Peer): Address;
  nodeIdOf(peer: Peer): NodeId;
  /** Route to the same address with nodeId {@link ANYONE}. */
  anyoneAt(peer: Peer): Peer;
}
