/** Timers and events of messages to one member. */
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { Fragment, ReplyKind } from './messages.ts';

export type SendEnv = MembershipEnv<Fragment, DirectEvent>;

/** Timer numbers, with their argument in brackets. */
export const Timer = {
  /** Checks the deadlines of direct messages. */
  DirectCheck: 50,
} as const;

export type DirectEvent =
  /** A member sent a request. Call `reply` with its `number` before `leftMs` is over; 0: none. */
  | {
      readonly type: 'direct-received';
      readonly number: number;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly from: string;
      readonly leftMs: number;
    }
  /** A request of this node has its reply, or will get none. */
  | {
      readonly type: 'direct-ended';
      readonly id: number;
      readonly outcome: DirectOutcome;
      readonly value: Uint8Array;
    };

export type DirectOutcome = ReplyKind | 'timeout' | 'unreachable';
