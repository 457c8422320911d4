import type { MemberView, Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';

/** Data of one member. Immutable, because tables and messages share one object. */
export interface MemberEntry {
  /** 1 … 128 bytes. */
  readonly name: string;
  /** Route to the member: its advertised address and nodeId. */
  readonly peer: Peer;
  /** Start time of this instance in whole milliseconds since 1970. */
  readonly incarnation: number;
  /** Number of heartbeats of this instance. */
  readonly heartbeat: number;
  readonly status: HeartbeatStatus;
}

export type HeartbeatStatus = 'alive' | 'suspect' | 'dead' | 'left';

export const INCARNATION_MAX = 2 ** 48 - 1;
export const HEARTBEAT_MAX = 2 ** 48 - 1;

/** A node's table, or as much of it as fits in a packet. */
export interface HeartbeatMessage {
  readonly type: 'gossip';
  readonly entries: readonly MemberEntry[];
  /** Asks the receiver to send its own table back. Only set on the last part of a table. */
  readonly wantsReply: boolean;
}

export type HeartbeatEvent = CommonEvent;

export function viewOf(entry: MemberEntry): MemberView {
  const { name, peer, incarnation, heartbeat, status } = entry;
  return { name, peer, start: incarnation, counter: heartbeat, status };
}

/** Age of an entry. Only the member itself creates a newer one. */
export type HeartbeatVersion = Pick<MemberEntry, 'incarnation' | 'heartbeat'>;

/** In rising order: if incarnation and heartbeat are equal, the later status wins. */
export const STATUSES: readonly HeartbeatStatus[] = ['alive', 'suspect', 'dead', 'left'];

export function isNewer(a: HeartbeatVersion, b: HeartbeatVersion): boolean {
  if (a.incarnation !== b.incarnation) return a.incarnation > b.incarnation;
  return a.heartbeat > b.heartbeat;
}

/** True if `a` replaces `b`. This is a total order, so entries can arrive in any order. */
export function outranks(a: MemberEntry, b: MemberEntry): boolean {
  if (a.incarnation !== b.incarnation || a.heartbeat !== b.heartbeat) return isNewer(a, b);
  return STATUSES.indexOf(a.status) > STATUSES.indexOf(b.status);
}
