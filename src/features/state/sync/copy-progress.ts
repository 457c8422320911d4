/** What the syncs of one attempt to copy the data have offered, but not brought yet. */
import type { Peer } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { compareEntries, keyIdOf, type Entry } from '../entries/entry.ts';
import { mayLackValues, servesData } from '../entries/serves-data.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { StateEnv } from '../wire/env.ts';
import { PARTIAL_SYNCS_MAX } from './sync-attempts.ts';
import type { SyncOutcome } from './sync-initiator.ts';

type ValueProgress = 'waiting' | 'complete' | 'broken';

export class CopyProgress {
  readonly #awaited = new Map<string, { readonly entry: Entry; readonly from: Peer }>();
  /** Map writes and own state that were on their way from anyone when the entries were complete. */
  #expected: Entry[] | undefined;
  #partialSyncs = 0;

  /** Call it for each entry of a sync that waits for its value. */
  add(entry: Entry, from: Peer): void {
    const known = this.#awaited.get(keyIdOf(entry));
    if (known === undefined || compareEntries(entry, known.entry) >= 0)
      this.#awaited.set(keyIdOf(entry), { entry, from });
  }

  /** False if another sync must bring the entries that this one has missed. */
  hasEntries({ isPartial }: SyncOutcome): boolean {
    return !isPartial || this.#partialSyncs++ >= PARTIAL_SYNCS_MAX;
  }

  /** After `broken`, only a new attempt shows what the copy lacks. */
  checkValues(env: StateEnv, view: FeatureView, replica: StateReplica): ValueProgress {
    const { fetcher, ownNodeId } = replica;
    const isLasting = (entry: Entry): boolean => entry.type === 'map' || entry.owner === ownNodeId;
    this.#expected ??= replica.expectedEntries().filter(isLasting).toArray();
    const offered = this.checkOffered(env, view, replica);
    const isComing = (entry: Entry): boolean => !replica.knows(entry) && fetcher.expects(entry);
    return offered === 'complete' && this.#expected.some(isComing) ? 'waiting' : offered;
  }

  /** The same, without the writes that were on their way from other members. */
  checkOffered(env: StateEnv, view: FeatureView, replica: StateReplica): ValueProgress {
    const { fetcher } = replica;
    for (const [id, { entry, from }] of this.#awaited) {
      if (!replica.knows(entry)) {
        if (!servesData(view, from)) return 'broken';
        if (fetcher.expects(entry)) return 'waiting';
        // Such a member would offer the same entry again.
        const isDisowned = fetcher.waiting.offersFor(entry).some((offer) => offer.isDisowned);
        if (!isDisowned || !mayLackValues(view, from)) return 'broken';
        fetcher.reportOverdue(env, entry, 'unavailable');
      }
      this.#awaited.delete(id);
    }
    return 'complete';
  }
}
