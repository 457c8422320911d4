/**
 * Keeps the recorded copies alive while no lock is in use, or deploys would remove them all.
 *
 * After each change of membership, one member reads the record. If a copy is missing, it leads for
 * a moment, which replaces that copy.
 */
import type { LockEnv } from '../contract/env.ts';
import type { RefereeRecord } from '../contract/referee-record.ts';
import type { LocalNode } from '../node/local-node.ts';

export class CopyRepair {
  /** True while the record must be read. */
  isDue = false;
  readonly #node: LocalNode;
  #changedMs = -Infinity;

  constructor(node: LocalNode) {
    this.#node = node;
  }

  handleMemberChange(env: LockEnv): void {
    if (this.#node.members.isFirst?.() !== true) return;
    this.isDue = true;
    this.#changedMs = env.now;
    this.#node.wakeAt(env, env.now);
  }

  /** Returns true if this node should take the record, unless that has a working leader. */
  handleReading(now: number, { ledger }: RefereeRecord): boolean {
    if (!this.isDue) return false;
    const copies = ledger?.copies ?? [];
    const live = new Set(this.#node.liveRoutes().map(({ nodeId }) => nodeId));
    const isLone = copies.length === 1 && live.size > 1;
    const isNeeded = isLone || copies.some(({ nodeId }) => !live.has(nodeId));
    this.isDue = isNeeded && now - this.#changedMs < WATCH_MS;
    return isNeeded;
  }
}

/** Long enough to see that the record's leader has stopped writing. */
const WATCH_MS = 5000;
