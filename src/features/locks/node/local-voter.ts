/** Whether a node may vote, and under which voter ID. */
import { ANYONE, coverageMark, hashText, nodeId } from '../../../core/index.ts';
import type { LockEnv } from '../contract/env.ts';
import { LocalNode } from './local-node.ts';

export class LocalVoter extends LocalNode {
  /** Its voter ID. A new one makes its earlier votes and acks void. */
  seat = ANYONE;
  /** True while discovery covers this node, and its role allows every lock. */
  mayVote = false;
  /** Time at which this node got its seat. */
  seatedMs = Infinity;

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
