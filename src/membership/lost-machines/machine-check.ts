/**
 * What one observer knows about one silent member.
 *
 * | state      | when                                     | what this node does                   |
 * | ---------- | ---------------------------------------- | ------------------------------------- |
 * | `silent`   | it was reported as silent                | pings, dials, and tells the observers |
 * | `paused`   | only its kernel has answered             | pings, until the process answers      |
 * | `stopped`  | it has answered, or an observer is quiet | finishes the round                    |
 * | `resting`  | that round is over                       | ignores reports for a moment          |
 *
 * States only move down the table. `paused` lasts because the kernel stops answering once the
 * process's accept queue is full.
 */
import type { Peer } from '../../core/index.ts';
import type { MemberInfo } from '../members/member-info.ts';
import type { Probe } from '../swim/probe.ts';

export class MachineCheck {
  state: 'silent' | 'paused' | 'stopped' | 'resting' = 'silent';
  readonly info: MemberInfo;
  readonly sinceMs: number;
  /** The probe that tries other paths, and starts the suspicion. */
  probe: Probe | undefined;
  /** The last notice from each of the other observers. */
  readonly #notices = new Map<Peer, { readonly atMs: number; readonly isVote: boolean }>();
  /** The longest gap between two notices from an observer that still sees only silence. */
  readonly #gapMsMax: number;

  constructor(info: MemberInfo, sinceMs: number, gapMsMax: number) {
    this.info = info;
    this.sinceMs = sinceMs;
    this.#gapMsMax = gapMsMax;
  }

  /** Ignores a notice after a gap, because this node may have been paused or cut off meanwhile. */
  handleNotice(now: number, observer: Peer, isVote: boolean): void {
    if (this.isInTouch(now, observer)) this.#notices.set(observer, { atMs: now, isVote });
  }

  /** True if this observer has kept reporting silence since the check began. */
  isInTouch(now: number, observer: Peer): boolean {
    return now - (this.#notices.get(observer)?.atMs ?? this.sinceMs) <= this.#gapMsMax;
  }

  hasReported(observer: Peer): boolean {
    return this.#notices.has(observer);
  }

  hasVoted(observer: Peer): boolean {
    return this.#notices.get(observer)?.isVote === true;
  }
}
