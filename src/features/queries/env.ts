/** Timers and events of queries. */
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { QueryId, QueryMessage, Refusal } from './messages.ts';

export type QueryEnv = MembershipEnv<QueryMessage, QueryEvent>;

/** Timer numbers, with their argument in brackets. */
export const Timer = {
  /** Sends a query, after its sender got the id [number of the query]. */
  QueryStart: 40,
  /** Sends a query directly to members without a reply [number of the query]. */
  QueryFollowUp: 41,
  /** Ends a query [number of the query]. */
  QueryDeadline: 42,
  /** Retransmits a forwarded query [number of the copy]. */
  QueryRetransmit: 43,
  /** Sends or retransmits the reply to a query [number of the reply]. */
  QueryReply: 44,
  /** Removes old queries. */
  QueryExpiry: 45,
} as const;

export type QueryEvent =
  /** Another node sent a query. Call `respond` or `refuse` before `leftMs` is over. */
  | {
      readonly type: 'query-received';
      readonly id: QueryId;
      readonly name: string;
      readonly payload: Uint8Array;
      /** Name of the node that sent the query. */
      readonly from: string;
      readonly leftMs: number;
    }
  /** A member has received this node's query and not answered yet. */
  | { readonly type: 'query-acknowledged'; readonly id: QueryId; readonly by: string }
  | {
      readonly type: 'query-answered';
      readonly id: QueryId;
      readonly by: string;
      readonly value: Uint8Array;
    }
  | {
      readonly type: 'query-refused';
      readonly id: QueryId;
      readonly by: string;
      readonly why: Refusal;
      /** Error text if `why` is `failed`. */
      readonly value: Uint8Array;
    }
  /** The last event of a query. */
  | {
      readonly type: 'query-ended';
      readonly id: QueryId;
      readonly why: QueryEnd;
      readonly counts: QueryCounts;
    };

/**
 * Why a query ended. `complete`: every member answered or refused. `enough`: `limit` answers
 * arrived.
 */
export type QueryEnd = 'complete' | 'enough' | 'deadline' | 'cancelled';

/** Results of one query so far. */
export interface QueryCounts {
  /** Number of members the query was addressed to. */
  readonly asked: number;
  /** Number of members known to have received it, including those that answered or refused. */
  readonly acknowledged: number;
  /** Number of members that have answered. */
  readonly answered: number;
  /** Number of members that could not answer, by reason. */
  readonly refused: Readonly<Record<Refusal, number>>;
}
