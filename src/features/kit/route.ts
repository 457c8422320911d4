/** Lets other features make calls, and choose their receivers. */
import type { HearsayError } from '../../core/index.ts';
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';

/**
 * Chooses the receivers of one call, which tries them in turn. Each promise resolves to the name of
 * the next one by the deadline, or as soon as the signal aborts. If it rejects, so does the call.
 */
export interface Route {
  /** Returns undefined if the call can go to its first receiver now. */
  first(call: RoutedCall): Promise<string> | undefined;
  /**
   * Returns undefined if the call ends with this error. It may also throw another one.
   *
   * @param wasSent false if the error is local, so that the handler can't have run
   */
  after(error: HearsayError, wasSent: boolean): Promise<string> | undefined;
  handleAnswer(): void;
}

export interface RoutedCall {
  readonly deadlineMs: number;
  readonly signal: AbortSignalLike | undefined;
  /** Size of the payload. */
  readonly bytes: number;
}

export interface Messenger {
  /** True if this node's leave may be waiting for the calls that it makes now. */
  readonly isForDrain: boolean;
  send(
    to: string,
    name: string,
    payload: unknown,
    options: { readonly timeoutMs: number; readonly signal?: AbortSignalLike | undefined },
    route?: Route,
  ): Promise<unknown>;
  notify(to: string, name: string, payload: unknown, options: object): unknown;
}
