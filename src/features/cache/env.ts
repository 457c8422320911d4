/** Timers and events of caches. */
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { ChannelEvent } from '../channel/env.ts';
import type { CacheMessage, Value } from './messages.ts';

export type CacheEnv = MembershipEnv<CacheMessage, CacheEvent | ChannelEvent>;
export type Clocks = Pick<CacheEnv, 'now' | 'wallMs'>;

export const Timer = {
  /** Starts syncs, and ends the waits for silent members. */
  CacheTick: 110,
  /** Counts the time in which a leaving node hands its entries over. */
  CacheHandOverStep: 111,
} as const;

/** An `id` names one call of this instance. Each call gets exactly one event. */
export type CacheEvent =
  | CallEnded
  /** This node no longer hears from most members, or hears from them again. */
  | { readonly type: 'cache-cut-off'; readonly isCutOff: boolean; readonly silent: string[] };

export type CallEnded =
  | {
      readonly type: 'cache-read';
      readonly id: number;
      readonly value: Value | undefined;
      /** Tags of the entry, if it was found by a miss. */
      readonly tags?: readonly string[];
      /** True if the value has expired. */
      readonly isStale?: boolean;
    }
  /**
   * The caller must load the value, and then call `finishLoad`, `failLoad` or `cancelLoad`. After
   * `overdueMs`, `readStale` may give it a value meanwhile.
   */
  | { readonly type: 'cache-load-due'; readonly id: number; readonly overdueMs: number | undefined }
  /** The load of another call has failed, or the signal of this call has aborted. */
  | { readonly type: 'cache-load-failed'; readonly id: number; readonly error: unknown }
  /** `silent`: those of `unconfirmed` that are neither missing nor new, and need a warning. */
  | ({
      readonly type: 'cache-written';
      readonly id: number;
      readonly silent: string[];
      /** True if the key or tag matches an entry of some member as a pattern. */
      readonly matched: boolean;
    } & Confirmations);

/**
 * Result of a cache's `set`, `delete`, `deleteByTag` and `clear`. If any member didn't confirm, the
 * process also emits a warning.
 */
export interface Confirmations {
  /** Names of the other members that no longer return the old value, or have no such cache. */
  readonly confirmed: string[];
  /**
   * Names of the processes that may still return the old value, because they're starting, paused,
   * cut off or powered off. A process this node has never seen as a member is listed by address.
   */
  readonly unconfirmed: string[];
  /** True if this node, or a member that confirmed, had an entry to remove. */
  readonly found: boolean;
}
