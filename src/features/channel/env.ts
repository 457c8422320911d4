/** Timers and events of channels. */
import type { MembershipEnv } from '../../membership/env.ts';
import type { ChannelMessage } from './messages.ts';

export type ChannelEnv = MembershipEnv<ChannelMessage, ChannelEvent>;

/** Timer numbers, with their argument in brackets. */
export const Timer = {
  /** Sends what was queued in this turn of the event loop. */
  ChannelTurn: 51,
  /** Sends delayed acknowledgements, and checks the channels that wait for one. */
  ChannelCheck: 52,
  /** Sends more, because earlier batches have left this node [token]. */
  ChannelSent: 53,
} as const;

/** This node does not reach a member, so a third one passes their messages on. */
export interface ChannelEvent {
  readonly type: 'relay-used';
  readonly name: string;
  readonly relay: string;
}
