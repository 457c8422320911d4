/** Timers and events of jobs. */
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { VoteMessage } from './messages.ts';

export type RunOnceEnv = MembershipEnv<VoteMessage, JobDecided>;

/** Timer numbers, with their argument in brackets. */
export const Timer = {
  /** Asks the voters of a job, or gives up [number of the job]. */
  VoteRound: 60,
} as const;

/** Emitted when the voters decide, or fail to decide, on a job this node asked to run. */
export interface JobDecided {
  readonly type: 'job-decided';
  readonly id: number;
  readonly outcome: JobOutcome;
}

export type JobOutcome =
  /** `ran`: this node may run the job. `dueMs`: the due time that the winner gave. */
  | { readonly result: 'ran' | 'elsewhere'; readonly dueMs: number }
  | { readonly result: 'no-majority'; readonly states: readonly string[] }
  | {
      readonly result: 'voters-differ';
      readonly member: string;
      readonly voters: readonly string[];
    };

/**
 * Result of `cluster.runOnce`:
 *
 * - `ran`: this call ran the function, and it finished.
 * - `elsewhere`: another call was chosen. It may still be running, or may have crashed.
 * - `no-majority`: this call timed out waiting for a decision. The job may have run elsewhere.
 */
export type RunOnceResult = 'ran' | 'elsewhere' | 'no-majority';
