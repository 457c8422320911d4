/**
 * Keeps the syncs of a node behind a slow link from overlapping, in a cluster that can have bursts.
 *
 * Overlapping syncs bring the same entries, so the further such a node fell behind, the more of its
 * link they would waste. A long wait for the first symbols shows that the link has a queue.
 */
import { maySlowDown } from '../../../membership/contract/pace.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';

export class Congestion {
  readonly #view: FeatureView;
  /** The last two, because one slow partner says nothing about this node's link. */
  #roundTripsMs: readonly [number, number] = [0, 0];
  readonly #lastMs = { own: -Infinity, other: -Infinity };

  constructor(view: FeatureView) {
    this.#view = view;
  }

  noteRoundTrip(ms: number | undefined): void {
    if (ms === undefined) return;
    // A wait for this node's own CPU says nothing about its link, and the burst slows down for it.
    const linkMs = this.#view.condition.ownLagFactor > 1 ? 0 : ms;
    this.#roundTripsMs = [this.#roundTripsMs[1], linkMs];
  }

  /** A node that isn't behind has nothing to fetch twice. */
  noteAgreement(): void {
    this.noteRoundTrip(0);
  }

  /** Returns true if a sync may begin now, and counts it. `side` says who starts it. */
  admit(now: number, side: 'own' | 'other'): boolean {
    const { config, roster } = this.#view;
    const roundTripMs = Math.min(...this.#roundTripsMs, ROUND_TRIP_MS_MAX);
    const isSlow = roundTripMs > config.gossipIntervalMs && maySlowDown(config, roster.live);
    if (isSlow && now < this.#lastMs[side] + ROUND_TRIPS[side] * roundTripMs) return false;
    this.#lastMs[side] = now;
    return true;
  }
}

/** A sync takes about four round trips. This node's own carry entries in both directions. */
const ROUND_TRIPS = { own: 4, other: 16 };
/** A longer wait comes from a pause or an outage. */
const ROUND_TRIP_MS_MAX = 2000;
