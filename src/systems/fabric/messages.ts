import type { Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';

/** Signed by its peer. The newest wins, by start time and then number. */
export interface AliveMessage {
  readonly type: 'alive';
  readonly name: string;
  readonly peer: Peer;
  /** Start time of the instance in milliseconds since 1970. */
  readonly start: number;
  readonly number: number;
  /** True for a leaving peer's last message. */
  readonly isLast: boolean;
}

/** Part of the ledger. All peers need all blocks, in order. */
export interface LedgerBlock {
  readonly type: 'block';
  readonly height: number;
  readonly text: string;
}

/** Each peer forwards these only once, to a few others. */
export type PushedItem = AliveMessage | LedgerBlock;

export type FabricMessage =
  | { readonly type: 'push'; readonly items: readonly PushedItem[] }
  | { readonly type: 'member-request'; readonly from: AliveMessage }
  | { readonly type: 'member-response'; readonly alive: readonly AliveMessage[] }
  /** Asks for the height of the ledger, and for the blocks from a height on. */
  | { readonly type: 'height' | 'height-reply' | 'block-request'; readonly height: number }
  | { readonly type: 'blocks'; readonly blocks: readonly LedgerBlock[] }
  /** Sent to all: a candidate, or the leader. */
  | { readonly type: 'proposal' | 'leader'; readonly name: string };

export type FabricEvent =
  | CommonEvent
  | { readonly type: 'block-added'; readonly height: number }
  | { readonly type: 'leader-elected'; readonly name: string };
