/** What `runOnce` needs from whoever chooses the call that runs a job. */

export interface JobRun {
  readonly key: string;
  readonly dueMs: number;
  /** Undefined for the default of the decider. */
  readonly timeoutMs: number | undefined;
}

export type JobDecision =
  /** `dueMs`: that of the chosen call, if it is known. */
  | { readonly result: 'ran' | 'elsewhere'; readonly dueMs: number | undefined }
  | {
      readonly result: 'no-majority';
      /** Undefined if this node leaves the job to the others, which needs no warning. */
      readonly why: string | undefined;
      /** Set if this node left without learning whether it was chosen. */
      readonly isAbandoned?: true;
    };

export interface JobDecider {
  decide(job: JobRun): Promise<JobDecision>;
  /** Runs the function of a job with the writes of earlier jobs, and lets `leave()` wait for it. */
  run?(key: string, run: () => Promise<void>): Promise<void>;
}
