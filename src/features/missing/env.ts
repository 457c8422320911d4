/** Timers and events of the list of missing processes. */
import type { MembershipEnv } from '../../membership/contract/env.ts';

export type MissingEnv = MembershipEnv<never, MissingEvent>;

export const Timer = {
  /** Counts the time for which processes are missing. */
  MissingTick: 120,
  /** Matches a long list of missing processes with the members that a turn has added. */
  MissingMatch: 121,
} as const;

export type MissingEvent =
  /** The missing processes, or the ports to watch, may have changed. */
  | { readonly type: 'missing-changed' }
  /** This node leaves, and needs to know of processes that have just started. */
  | { readonly type: 'list-requested' };
