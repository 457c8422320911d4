/**
 * The time of the cluster, which limits the generations of members and the stamps of map entries.
 *
 * It is the later of the local clock and the time received from another member. If they differ, one
 * of them is wrong, and the latest time so far counts: so a node with a clock that is a year behind
 * can join. It runs on with the steady clock, also if the wall clock changes.
 *
 * Generations more than a day ahead of it are rejected. The newer generation wins, so a member with
 * a very wrong clock would otherwise keep its name for years.
 */
import { ReportLimit, coverageMark, type Book, type Peer } from '../../core/index.ts';
import type { MemberInfo } from '../members/member-info.ts';
import type { MembershipEnv } from '../contract/env.ts';

export class ClusterClock {
  readonly #book: Book;
  /** Cluster time minus steady clock. */
  #offsetMs = -Infinity;
  /** Time received from another member, minus steady clock. */
  #receivedOffsetMs = -Infinity;
  rejected = 0;
  readonly #reports = new ReportLimit(REPORT_INTERVAL_MS);

  constructor(book: Book) {
    this.#book = book;
  }

  clusterTimeMs(env: MembershipEnv): number {
    const localOffsetMs = env.wallMs - env.now;
    // While both agree, the received time follows the local clock, which others keep correct.
    if (this.isConfirmed(env)) this.#offsetMs = this.#receivedOffsetMs = localOffsetMs;
    this.#offsetMs = Math.max(this.#offsetMs, localOffsetMs, this.#receivedOffsetMs);
    return Math.min(WALL_MS_MAX, env.now + this.#offsetMs);
  }

  /** The received time, which goes on if the local clock is set to a wrong time. */
  receivedTimeMs(env: MembershipEnv): number {
    if (this.#receivedOffsetMs === -Infinity) return env.wallMs;
    return env.now + this.#receivedOffsetMs;
  }

  /** True if the local clock agrees with the time received from another member. */
  isConfirmed(env: MembershipEnv): boolean {
    return Math.abs(env.wallMs - env.now - this.#receivedOffsetMs) <= SKEW_MS_MAX;
  }

  /**
   * The time for another member. If the local clock and the received time differ, one of them is
   * wrong, and this node sends either. So two right clocks find each other.
   */
  timeToSendMs(env: MembershipEnv): number {
    const isLocal = !this.isConfirmed(env) && env.random.below(2) === 0;
    return isLocal ? env.wallMs : this.receivedTimeMs(env);
  }

  /** False if a write has a time in the future, by the local clock and by the received time. */
  acceptsWriteTime(env: MembershipEnv, wallMs: number): boolean {
    const receivedMs = this.receivedTimeMs(env);
    // The received time stands still while the machine is suspended. A new write shows that.
    const isNewer = wallMs > receivedMs + SKEW_MS_MAX;
    if (isNewer && Math.abs(env.wallMs - wallMs) <= SKEW_MS_MAX) {
      this.#receivedOffsetMs = env.wallMs - env.now;
    }
    return wallMs <= Math.max(env.wallMs, receivedMs) + SKEW_MS_MAX;
  }

  /** Takes over the time of another member, unless an earlier one has confirmed the local clock. */
  receiveTime(env: MembershipEnv, wallMs: number): void {
    if (wallMs < TIME_MS_MIN || wallMs > TIME_MS_MAX || this.isConfirmed(env)) return;
    this.#receivedOffsetMs = wallMs - env.now;
  }

  /**
   * Handles the generation of a joining node, which is the time of its clock at its start. It
   * confirms the clock of the first node, which no other member has accepted.
   */
  receiveGeneration(env: MembershipEnv, generation: number): void {
    if (this.#receivedOffsetMs > -Infinity) return;
    if (Math.abs(env.wallMs - generation) <= SKEW_MS_MAX) this.receiveTime(env, env.wallMs);
  }

  /** Returns to the local clock, because the received time was wrong. */
  clearClusterTime(): void {
    this.#offsetMs = -Infinity;
    this.#receivedOffsetMs = -Infinity;
  }

  /** Checks a generation. Counts rejections, and reports them once a minute. */
  acceptsGeneration(
    env: MembershipEnv,
    instance: Pick<MemberInfo, 'name' | 'generation'>,
    from: Peer,
  ): boolean {
    const { name, generation } = instance;
    if (generation <= this.clusterTimeMs(env) + AHEAD_MS_MAX) return true;
    coverageMark('start-refused');
    this.rejected++;
    const count = this.#reports.add(env.now);
    if (count > 0) {
      const address = this.#book.addressOf(from);
      env.emit({ type: 'start-refused', name, start: generation, from: address, count });
    }
    return false;
  }
}

export const AHEAD_MS_MAX = 24 * 3_600_000;
/** Clocks that differ by less agree. */
export const SKEW_MS_MAX = 5 * 60_000;
/** September 2020. Machines without a battery start in 1970. */
const TIME_MS_MIN = 1_600_000_000_000;
/** The year 6429. Messages have 48 bits for a time, which end in the year 10889. */
const TIME_MS_MAX = 2 ** 47;
const WALL_MS_MAX = 2 ** 48 - 1;
/** Once a minute, to keep logs short. */
const REPORT_INTERVAL_MS = 60_000;
