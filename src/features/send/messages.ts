import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';

/** Identifies a request or its reply. */
export interface DirectHeader {
  /** Chosen by the sender of the request. `NO_REPLY_ID` if it wants no reply. */
  readonly id: number;
  readonly kind: 'request' | ReplyKind;
  /** Name of the handler; empty in a reply. See also `Note`. */
  readonly name: string;
}

export type ReplyKind = 'answered' | 'failed' | 'no-handler' | 'busy' | 'too-large';

/** Part of a request or reply. Sent over a channel. */
export interface Fragment extends DirectHeader {
  readonly type: 'direct-fragment';
  /** Time left until the deadline; 0 once it has passed. */
  readonly remainingMs: number;
  /** Size of the whole payload. */
  readonly length: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** A whole request or reply. */
export interface DirectPayload extends DirectHeader {
  readonly bytes: Uint8Array;
  readonly deadlineMs: number;
}

/** Id of a request that wants no reply. */
export const NO_REPLY_ID = 0;
/**
 * Value of the reply `busy` if a retry is useless, because the receiver starts no more handlers.
 *
 * It is the outcome of one request, and changes nothing in the sender's view of the member. The
 * phase can't replace it: an announcement may be lost, and doesn't say which handlers still ran.
 */
export const FINAL_REFUSAL: Uint8Array = Uint8Array.of(1);
/** Value of the reply `no-handler` if the role of the sender forbids the message. */
export const FORBIDDEN: Uint8Array = Uint8Array.of(1);

/**
 * A note is a reply with `NO_REPLY_ID`. Its name has the type, and its value is the id of a
 * request, as a varint.
 *
 * - A `CancelCause`: the caller no longer waits for the request.
 * - `drain`: the request follows, and may be needed by a handler that the caller's leave waits for.
 */
export type Note = CancelCause | 'drain';
export type CancelCause = (typeof CANCEL_CAUSES)[number];
export const CANCEL_CAUSES = ['cancelled', 'timeout', 'unreachable'] as const;

/** 1 MiB, plus one byte for the payload type. */
export const DIRECT_BYTES_MAX = 2 ** 20 + 1;
export const PAYLOAD_LIMIT = {
  bytesMax: DIRECT_BYTES_MAX - 1,
  code: 'MESSAGE_TOO_LARGE',
  of: 'message',
} as const;
export const DIRECT_NAME_BYTES_MAX = 128;
/** Receivers reject longer timeouts, so `send` must too. */
export const DIRECT_MS_MAX = TIMEOUT_MS_MAX;
