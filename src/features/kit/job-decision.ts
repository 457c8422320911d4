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
  /** `why` is undefined if this node leaves, which needs no warning. */
  | { readonly result: 'no-majority'; readonly why: string | undefined };

export interface JobDecider {
  decide(job: JobRun): Promise<JobDecision>;
  /** Lets `leave()` wait for the function of a job. */
  track?(running: Promise<unknown>): Promise<unknown>;
}
