import type { Env } from '../../core/index.ts';
import type { SerfEvent, SerfMessage } from './messages.ts';

export type SerfEnv = Env<SerfMessage, SerfEvent>;

export const Timer = {
  Gossip: 0,
  Probe: 1,
  /** Argument of the next two: the sequence number of the ping. */
  PingTimeout: 2,
  Nack: 3,
  PushPull: 4,
  Reconnect: 5,
  Leave: 6,
} as const;
