/** Says when a node that leaves has given up its claims, and its seat or the referee's record. */
import type { Client } from './caller/client.ts';
import type { LockEnv } from './contract/env.ts';
import { SILENCE_MS } from './contract/limits.ts';
import type { Keeper } from './referee/keeper.ts';
import type { LocalVoter } from './node/local-voter.ts';
import { hasSeat } from './contract/voter-record.ts';

interface Parts {
  readonly node: LocalVoter;
  readonly client: Client;
  readonly keeper: Keeper | undefined;
  readonly isRefereed: boolean;
}

export class Departure {
  isDone = false;
  /** True until the leader says that the voters no longer need this node. */
  hasDuty: boolean;
  readonly #parts: Parts;
  readonly #endMs: number;

  /** @param isVoting a node that votes, but has neither a leader nor a seat, need not wait */
  constructor(parts: Parts, isVoting: boolean, now: number) {
    const { node } = parts;
    this.#parts = parts;
    this.hasDuty = isVoting && (node.hasLeader(now) || hasSeat(node.record, node.seat));
    this.#endMs = now + (isVoting && !this.hasDuty ? 0 : SILENCE_MS);
  }

  check(env: LockEnv): void {
    const { node, keeper, client, isRefereed } = this.#parts;
    if (this.isDone) return;
    const hasClaims = node.mandate !== undefined && client.mayHaveClaims(env.now);
    const hasRecord = keeper !== undefined && (node.leaderState !== undefined || keeper.isWriting);
    const isNeeded = hasClaims || hasRecord || (this.hasDuty && !isRefereed);
    // Only the timeout of `leave()` ends this wait.
    if (client.isReleasing(env.now) && node.mandate !== undefined) return;
    if (isNeeded && env.now < this.#endMs) return node.wakeAt(env, this.#endMs);
    this.isDone = true;
    for (const id of client.calls.jobs.keys()) client.calls.decideJob(env, id, 'left');
  }
}
