import type { MemberView, Peer } from '../../core/index.ts';

/** Data of one member. Immutable, because tables and messages share one object. */
export interface MemberEntry {
  /** 1 … {@link NAME_BYTES_MAX} bytes. */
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

/** The same as in the hearsay design. */
export const NAME_BYTES_MAX = 128;
export const INCARNATION_MAX = 2 ** 48 - 1;
export const HEARTBEAT_MAX = 2 ** 48 - 1;

/** The table of a node, or the part of it that fits a packet. */
export interface HeartbeatMessage {
  readonly type: 'gossip';
  readonly entries: readonly MemberEntry[];
  /** True if the receiver sends its own table back. Only the last part of a table can have it. */
  readonly wantsReply: boolean;
}

/** `own`: this node found out by itself, not by gossip. */
export type HeartbeatEvent =
  /** A member that was not in the table. */
  | { readonly type: 'member-joined'; readonly member: MemberView }
  /** A new instance of a known member, or one that was dead or had left. */
  | { readonly type: 'member-rejoined'; readonly member: MemberView }
  /** No new heartbeat for the failure timeout. */
  | { readonly type: 'member-suspected'; readonly member: MemberView; readonly own: boolean }
  /** A new heartbeat of a suspect member. */
  | { readonly type: 'member-refuted'; readonly member: MemberView }
  /** No new heartbeat for the cleanup timeout. */
  | { readonly type: 'member-failed'; readonly member: MemberView; readonly own: boolean }
  | { readonly type: 'member-left'; readonly member: MemberView }
  /** This node has left and stops now. */
  | { readonly type: 'departed' };

export function viewOf(entry: MemberEntry): MemberView {
  const { name, peer, incarnation, heartbeat, status } = entry;
  return { name, peer, start: incarnation, counter: heartbeat, status };
}
