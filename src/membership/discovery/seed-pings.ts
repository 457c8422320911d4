/** Pings seeds, to tell a blocked TCP port from no seed, and to find a live one in a long list. */
import { ANYONE, coverageMark, type Address, type NodeId, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { MembershipView } from '../swim/membership-view.ts';

export class SeedPings {
  readonly #view: MembershipView;
  /** Open pings, by sequence number. */
  readonly #open = new Map<number, { readonly seed: Address; readonly failedAtMs: number }>();
  /** The instance that answered at each seed, and the time of its first answer. */
  readonly #answered = new Map<Address, { readonly nodeId: NodeId; readonly sinceMs: number }>();
  #scannedCount = 0;

  constructor(view: MembershipView) {
    this.#view = view;
  }

  hasAnswered(seed: Address): boolean {
    return this.#answered.has(seed);
  }

  startRound(): void {
    this.#open.clear();
  }

  /** @param failedAtMs time at which a stream to the seed failed; -Infinity if none did */
  send(env: MembershipEnv, seed: Address, failedAtMs: number): void {
    const seq = this.#view.nextSeq();
    this.#open.set(seq, { seed, failedAtMs });
    env.send(this.#view.book.peer(seed, ANYONE), { type: 'ping', seq, updates: [] });
  }

  /**
   * Until a seed answers, pings the next part of those that haven't been asked, from the end of the
   * list. Join requests hold connections, so they can't get through a long list in time.
   */
  scan(env: MembershipEnv, unasked: readonly Address[]): void {
    if (this.#answered.size > 0) return;
    const seeds = unasked.toReversed().splice(this.#scannedCount, SCANNED_MAX);
    this.#scannedCount += seeds.length;
    for (const seed of seeds) this.send(env, seed, -Infinity);
  }

  /**
   * Reports a seed that answers packets, but no streams. A stream that failed before the seed was
   * up proves nothing, so its first answer only returns the seed, to be asked again.
   */
  handleAck(env: MembershipEnv, from: Peer, seq: number): Address | undefined {
    const ping = this.#open.get(seq);
    if (ping === undefined) return undefined;
    this.#open.delete(seq);
    const { seed, failedAtMs } = ping;
    const nodeId = this.#view.book.nodeIdOf(from);
    const answered = this.#answered.get(seed);
    if (answered?.nodeId !== nodeId) {
      this.#answered.set(seed, { nodeId, sinceMs: env.now });
      return seed;
    }
    if (failedAtMs - answered.sinceMs >= STREAM_BLOCKED_MS) {
      coverageMark('stream-blocked');
      env.emit({ type: 'join-failed', code: 'STREAM_BLOCKED', seed, final: false });
    }
    return undefined;
  }
}

/** A connection request that got no reply is sent again after 1 and 3 s. */
const STREAM_BLOCKED_MS = 2000;
/** Pings per round. Unanswered ones fill Linux's ARP table of 1,024 entries for three seconds. */
const SCANNED_MAX = 192;
