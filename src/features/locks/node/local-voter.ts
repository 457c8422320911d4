/** What a node has promised as a voter. */
import { ANYONE, coverageMark, hashText, nodeId } from '../../../core/index.ts';
import type { LockEnv } from '../contract/env.ts';
import { LocalNode } from './local-node.ts';
import { NO_RECORD } from '../contract/voter-record.ts';

export class LocalVoter extends LocalNode {
  /** The node that has this node's vote in `term`. */
  votedFor = ANYONE;
  record = NO_RECORD;
  /** Time at which this node got or wrote the record. Its claims count from then. */
  recordMs = 0;
  seat = ANYONE;
  /** True while discovery covers this node, and its role allows every lock. */
  mayVote = false;
  /** Time at which this node got its seat. */
  seatedMs = Infinity;

  override adoptTerm(term: number): void {
    if (term > this.term) this.votedFor = ANYONE;
    super.adoptTerm(term);
  }

  /**
   * Reads the standing of this node in the list. Returns true if it has changed or was interrupted.
   * Others may have founded without this node meanwhile, so its seat must never count again.
   */
  checkStanding(env: LockEnv): boolean {
    const { list, members } = this;
    const listedForMs = list.listedForMs();
    const mayVote = list.mayVote && listedForMs > 0 && members.permits(env, env.self, '*');
    const hasChanged = mayVote !== this.mayVote || env.now >= this.listedUntilMs;
    this.mayVote = mayVote;
    this.listedUntilMs = env.now + listedForMs;
    if (!hasChanged) return false;
    if (this.seat !== ANYONE) coverageMark('lock-seat-lost');
    this.changeSeat(env);
    return true;
  }

  changeSeat(env: LockEnv): void {
    this.seat = nodeId(env.random.u32(), env.random.u32());
    this.seatedMs = env.now;
  }

  /** Equal on nodes with the same fixed list. */
  get listHash(): number {
    return this.list.isFixed === true ? hashText([...this.list.addresses()].sort().join()) : 0;
  }
}
