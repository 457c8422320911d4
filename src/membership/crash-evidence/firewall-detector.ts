import type { MemberTable } from '../members/member-table.ts';

/**
 * The `massRefusal` option: if more than 10 % of the members refuse connections at once, a firewall
 * probably rejects them, so refusals count as timeouts.
 */
export class FirewallDetector {
  /** Time of the last refusal by slot, oldest first. */
  readonly #refusedAtMs = new Map<number, number>();

  noteRefusal(slot: number, now: number): void {
    this.#refusedAtMs.delete(slot);
    this.#refusedAtMs.set(slot, now);
  }

  isFirewallSuspected(now: number, roster: MemberTable): boolean {
    let members = roster.live;
    for (const [slot, atMs] of this.#refusedAtMs) {
      if (now - atMs > WINDOW_MS) this.#refusedAtMs.delete(slot);
      else if (!roster.isLive(slot)) members++; // It was declared dead because of the refusal.
    }
    return this.#refusedAtMs.size > Math.max(1, members * REFUSED_SHARE);
  }
}

const REFUSED_SHARE = 0.1;
/** All nodes notice a cut within this: their first probes across it end after 2 s. */
const WINDOW_MS = 10_000;
