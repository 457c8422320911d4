import type { Tags } from '../../membership/members/member-info.ts';
import type { Proof } from '../../core/index.ts';
import type { Range } from '../kit/fan-out-tree.ts';

/** 64 random bits, as 16 hexadecimal digits. */
export type QueryId = string;

export type QueryMessage = Query | QueryAck | QueryAnswer;

/**
 * A query for the receiver, which also forwards it to the members in the range. The answer goes to
 * `asker`, not to the sender.
 */
export interface Query extends Range {
  readonly type: 'query';
  readonly id: QueryId;
  /** Name of the node that started the query. */
  readonly asker: string;
  readonly name: string;
  readonly payload: Uint8Array;
  /** Only members with these tags answer. */
  readonly where: Tags;
  /** Whole milliseconds until the deadline. */
  readonly remainingMs: number;
  /** The receiver delays its reply by a random time up to this. */
  readonly spreadMs: number;
  /** Requests an acknowledgement before the answer. */
  readonly acknowledge: boolean;
  /** Only set with signed identities. */
  readonly proof?: Proof | undefined;
}

/** Confirms a message, so that the sender stops retransmitting it. */
export interface QueryAck {
  readonly type: 'query-receipt';
  readonly id: QueryId;
  readonly of: 'query' | 'acknowledgement' | 'answer';
}

/** Result of a query, sent to its `asker`. If it's only an acknowledgement, another follows. */
export interface QueryAnswer {
  readonly type: 'query-answer';
  readonly id: QueryId;
  readonly outcome: QueryOutcome;
  /** The answer, or the error text of a failure. */
  readonly value: Uint8Array;
}

export type QueryOutcome = 'acknowledged' | 'answered' | Refusal;

/**
 * Why a member didn't answer a query:
 *
 * - `failed`: the handler threw an error, or its command failed.
 * - `no-handler`: the member has no handler for this name.
 * - `busy`: the member has too many open queries.
 * - `too-large`: the answer exceeds the limit, or a large payload or answer can't be sent because
 *   TCP is blocked.
 */
export type Refusal = 'failed' | 'no-handler' | 'busy' | 'too-large';

/** Largest payload or answer that needs no channel. It usually fits in one packet. */
export const QUERY_BYTES_MAX = 1024;
/** Limit of the value in a payload or an answer. */
export const PAYLOAD_BYTES_MAX = 64 * 1024;
/** One more byte is the type of the value. */
export const LARGE_BYTES_MAX = PAYLOAD_BYTES_MAX + 1;
export const QUERY_NAME_BYTES_MAX = 128;
/** 10 minutes. */
export const QUERY_MS_MAX = 600_000;
