/** A *job* is a call, with all calls to services that its handlers make with their `signal`. */
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';

/** What one node knows of a job. Times are on its clock. */
export interface Job {
  readonly startMs: number;
  readonly deadlineMs: number;
  /** Last time at which one of its calls got a turn or ended. */
  progressMs: number;
  /** Its calls that wait for a turn, and the service of the last one. */
  waiting: number;
  service?: string;
}

/** What the receiver of a call learns about its scheduling. */
export interface TurnContext {
  /** True if the receiver has promised the call a slot. */
  readonly hasTurn: boolean;
  /** True if only this receiver may take it. */
  readonly hasKey: boolean;
  /** Age of the job, if a handler has made the call. Otherwise 0. */
  readonly ageMs: number;
}

/** By the signal of a running handler. */
export const jobs = new WeakMap<AbortSignalLike, Job>();

/** A nested call outlasts its job by this much, so that the first caller gets the timeout. */
export const GRACE_MS = 100;
