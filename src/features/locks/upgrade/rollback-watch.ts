/**
 * Notices a process without the referee that starts while the referee decides. Such a process never
 * reads the record, so no rule can make it respect a claim once it reaches no leader.
 */
import type { LockEnv } from '../contract/env.ts';
import type { ProcessList } from '../contract/process-list.ts';
import type { Sync } from '../contract/voter-messages.ts';

export class RollbackWatch {
  #wasRefereed = false;

  /** A table also shows the processes that this node does not reach. */
  checkList(env: LockEnv, { wasRefereed = false }: ProcessList): void {
    if (this.#wasRefereed && !wasRefereed) env.emit({ type: 'lock-referee-bypassed' });
    this.#wasRefereed = wasRefereed;
  }

  /** @param refereedMs time since which the referee decides for this leader */
  handleSync(env: LockEnv, { mayVote, hasReferee, uptimeMs }: Sync, refereedMs: number): void {
    if (mayVote && !hasReferee && env.now - uptimeMs > refereedMs)
      env.emit({ type: 'lock-referee-bypassed' });
  }
}
