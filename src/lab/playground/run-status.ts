/** What is true of a run at one moment. Captions, headlines and answers all derive from it. */

export type RunStatus =
  /** There is nothing to learn: no node has crashed. */
  | { readonly type: 'idle' }
  /** No node is running. */
  | { readonly type: 'stopped' }
  | { readonly type: 'spreading' }
  /** All know, `afterMs` after the update. With several crashes, it's the slowest one's time. */
  | { readonly type: 'converged'; readonly running: number; readonly afterMs: number }
  /** Some crashes never reached all nodes, because the node restarted first or the run ended. */
  | { readonly type: 'unfinished'; readonly crashes: number; readonly unfinished: number }
  /** The run is over, and `missed` of the running nodes don't know. */
  | { readonly type: 'ended'; readonly running: number; readonly missed: number };

/** The round that contains a time. Round 1 is the first gossip interval. */
export function roundAt(afterMs: number, intervalMs: number): number {
  return Math.ceil(afterMs / intervalMs);
}
