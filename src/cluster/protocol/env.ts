import type { Env, Peer } from '../../core/index.ts';
import type { HearsayEvent, Undelivered } from '../../membership/events.ts';
import type { HearsayMessage } from '../../membership/messages.ts';

export type HearsayEnv = Env<HearsayMessage, HearsayEvent>;

/** Hands the data of one feature over when this node leaves. */
export interface FeatureHandOver {
  /** True if another member has each item. */
  isDone(): boolean;
  /** Sends a member what it may lack, and asks what it has. Called again until all is done. */
  sendTo(env: HearsayEnv, to: Peer): void;
  undelivered(): Partial<Undelivered>;
}
