/** What is true of a run at one moment. Captions, headlines and answers all derive from it. */

export type RunStatus =
  /** There is nothing to learn: no node has crashed, or it has restarted. */
  | { readonly type: 'idle' }
  /** No node is running. */
  | { readonly type: 'stopped' }
  | { readonly type: 'spreading' }
  /** Every running node knows, `afterMs` after the update or the latest crash. */
  | { readonly type: 'converged'; readonly running: number; readonly afterMs: number }
  /** The run is over, and `missed` of the running nodes don't know. */
  | { readonly type: 'ended'; readonly running: number; readonly missed: number };

/** The round that contains a time. Round 1 is the first gossip interval. */
export function roundAt(afterMs: number, intervalMs: number): number {
  return Math.ceil(afterMs / intervalMs);
}
