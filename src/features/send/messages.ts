import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';

/** Messages that carry requests to one member, and their replies. */
export type DirectMessage = DirectFragments | DirectDial;

/** Numbered fragments of requests and replies, and an acknowledgement. By stream. */
export interface DirectFragments {
  readonly type: 'direct-fragments';
  /** Number of the next fragment that the sender expects. */
  readonly ack: number;
  /** True if later fragments arrived first, so that all from `ack` on must be sent again. */
  readonly hasGap: boolean;
  readonly wantsAck: boolean;
  /** Fragments below this number are never sent again. */
  readonly oldest: number;
  /** Number of the first fragment in this message. */
  readonly seq: number;
  readonly fragments: readonly Fragment[];
}

/** Asks a member that TCP does not reach to open a connection itself. By packet. */
export interface DirectDial {
  readonly type: 'direct-dial';
}

/** Names a request, or the reply to it. */
export interface DirectHeader {
  /** Chosen by the sender of the request. */
  readonly id: number;
  readonly kind: 'request' | ReplyKind;
  /** Name of the handler; empty in a reply. */
  readonly name: string;
}

export type ReplyKind = 'answered' | 'failed' | 'no-handler' | 'busy' | 'too-large';

export interface Fragment extends DirectHeader {
  /** Time until the deadline; 0 after it. */
  readonly remainingMs: number;
  /** Size of the whole payload. */
  readonly length: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export function isDirect(message: { readonly type: string }): message is DirectMessage {
  return message.type.startsWith('direct-');
}

/** 1 MiB, and one byte for the type of the payload. */
export const DIRECT_BYTES_MAX = 2 ** 20 + 1;
export const DIRECT_NAME_BYTES_MAX = 128;
/** Receivers refuse a longer time, so `send` must not accept one. */
export const DIRECT_MS_MAX = TIMEOUT_MS_MAX;
