/**
 * Reports map entries with a stamp far in the future: to their author, because its clock is wrong,
 * and to the application of this node.
 */
import type { MapEntry } from '../entries/entry.ts';
import { RateLimit, ReportLimit, type Peer } from '../../../core/index.ts';
import { AGE_MS_MAX } from '../../../membership/members/member-info.ts';
import type { StateEnv } from '../wire/env.ts';
import type { ProcessSharedData } from '../../../membership/contract/process-shared-data.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { OwnerNames } from '../entries/owner-names.ts';

export class ClockSkewReports {
  readonly #view: FeatureView;
  readonly #owners: OwnerNames;
  readonly #shared: ProcessSharedData;
  readonly #replies = new RateLimit(1);
  readonly #events = new ReportLimit(60_000);

  constructor(view: FeatureView, owners: OwnerNames, shared: ProcessSharedData) {
    this.#view = view;
    this.#owners = owners;
    this.#shared = shared;
  }

  /** Handles a rejected entry. Replies to its author and to the sender, which both have it. */
  handleFutureStamp(env: StateEnv, { key, stamp }: MapEntry, from: Peer): void {
    const ahead = Math.ceil(stamp.wallMs - this.#view.clusterClock.timeToSendMs(env));
    const aheadMs = Math.min(AGE_MS_MAX, ahead);
    if (this.#replies.allow(env.now)) {
      const author = this.#owners.infoOf(stamp.by)?.peer ?? from;
      for (const peer of new Set([author, from])) {
        if (peer !== env.self) env.send(peer, { type: 'data-ahead', key, aheadMs });
      }
    }
    this.emitStampRefused(env, key, aheadMs, from, false);
  }

  /** @param isOwn true if another node has rejected an entry of this node */
  emitStampRefused(env: StateEnv, key: string, aheadMs: number, from: Peer, isOwn: boolean): void {
    const count = this.#events.add(env.now);
    if (count === 0) return;
    const address = this.#shared.book.addressOf(from);
    env.emit({ type: 'stamp-refused', key, aheadMs, from: address, own: isOwn, count });
  }
}
