/** Counts and reports refused identities on both sides. Nodes without an identity use it, too. */
import { RateLimit, ReportLimit, coverageMark } from '../../core/index.ts';
import type { Address, Book, Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { rejectionReason, type IdentityFault } from '../trust/identity-faults.ts';

interface RefusingNode {
  readonly book: Book;
  /** −1 while the node joins. */
  readonly selfSlot: number;
}

export class Refusals {
  /** Rejected messages and items, by reason. */
  readonly counts: Record<string, number> = {};
  readonly #node: RefusingNode;
  readonly #reports = new ReportLimit(REPORT_INTERVAL_MS, REPORTS_MAX);
  readonly #replyLimit = new RateLimit(REPLIES_PER_SECOND_MAX);

  constructor(node: RefusingNode) {
    this.#node = node;
  }

  /** Rejects a whole message, and sends the reason to its sender. */
  rejectSender(env: MembershipEnv, from: Peer, fault: IdentityFault): void {
    if (this.#replyLimit.allow(env.now)) env.send(from, { type: 'identity-refusal', fault });
    this.reject(env, from, fault, true);
  }

  reject(env: MembershipEnv, peer: Peer, fault: IdentityFault, isSender = false): void {
    const reason = rejectionReason(fault, isSender);
    coverageMark(reason);
    this.counts[reason] = (this.counts[reason] ?? 0) + 1;
    if (fault === 'unknown') return; // The sender then attaches its certificate.
    const from = this.#node.book.addressOf(peer);
    const count = this.#countReport(env, reason, from);
    const nodeId = this.#node.book.nodeIdOf(peer);
    if (count > 0) env.emit({ type: 'identity-rejected', fault, from, nodeId, isSender, count });
  }

  /** Reports that a node does not accept this one. `peer` may be this node itself. */
  handleRefusal(env: MembershipEnv, peer: Peer, fault: IdentityFault): void {
    const by = peer === env.self ? undefined : this.#node.book.addressOf(peer);
    if (fault === 'unknown' || this.#countReport(env, fault, by) === 0) return;
    env.emit({ type: 'identity-refused', fault, by, nodeId: this.#node.book.nodeIdOf(peer) });
  }

  /** A joining node reports each seed, because the join fails when all have refused. */
  #countReport(env: MembershipEnv, reason: string, address: Address | undefined): number {
    const key = this.#node.selfSlot < 0 || address === undefined ? `${reason} ${address}` : reason;
    return this.#reports.add(env.now, key);
  }
}

/** Once a minute for each reason, to keep logs short. */
const REPORT_INTERVAL_MS = 60_000;
/** Twice the seeds that a node asks at once. */
const REPORTS_MAX = 128;
/** A refused node repeats its message, so it gets a later reply. */
const REPLIES_PER_SECOND_MAX = 64;
