import type { HearsayError } from '../../core/index.ts';
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';

/**
 * Chooses the receivers of one call, which tries them in turn. Each promise resolves to the name of
 * the next one within `waitMs`, or as soon as the signal aborts. If it rejects, so does the call.
 */
export interface Route {
  /** Returns undefined if the call can go to its first receiver now. */
  first(waitMs: number, signal?: AbortSignalLike): Promise<string> | undefined;
  /** Returns undefined if the call ends with this error. */
  after(error: HearsayError, waitMs: number, signal?: AbortSignalLike): Promise<string> | undefined;
  handleAnswer(): void;
}
