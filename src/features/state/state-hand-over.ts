/** Hands entries and large values over when this node leaves. */
import { contentKey } from './entries/content.ts';
import type { Entry } from './entries/entry.ts';
import type { EntryRow } from './table/entry-table.ts';
import type { Peer } from '../../core/index.ts';
import type { FeatureHandOver } from '../../membership/contract/env.ts';
import type { StateEnv } from './wire/env.ts';
import type { Undelivered } from '../../membership/contract/events.ts';
import { ADAPTER_PREFIX } from '../../membership/trust/rights.ts';
import { isReserved, TAGS_KEY } from '../../membership/wire/tags.ts';
import type { AntiEntropy } from './sync/anti-entropy.ts';
import { referenceOf } from './large-values/available-values.ts';
import type { PendingMapWrites } from './sync/pending-map-writes.ts';
import type { StateReplica } from './store/state-replica.ts';

export class StateHandOver implements FeatureHandOver {
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  readonly #pendingWrites: PendingMapWrites;
  /** Later changes come from other members. Undefined while writes of this node are delayed. */
  #lastChange: number | undefined;
  // The last result of the search for an unshared row, because each message asks for it.
  #unshared: EntryRow | undefined;
  #isShared = false;

  constructor(replica: StateReplica, antiEntropy: AntiEntropy, pendingWrites: PendingMapWrites) {
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
    this.#pendingWrites = pendingWrites;
    replica.table.markAllUnshared();
    replica.visible.largeValues.markAllUnshared();
  }

  get servesNewcomers(): boolean {
    return this.#replica.table.map.rows.size > 0;
  }

  isDone(): boolean {
    if (this.#pendingWrites.size > 0) return false;
    const { table, visible } = this.#replica;
    this.#lastChange ??= table.changes;
    return this.#hasSharedEntries && visible.largeValues.unsharedKeys.size === 0;
  }

  sendTo(env: StateEnv, to: Peer): void {
    if (!this.#hasSharedEntries) this.#antiEntropy.syncWith(env, to, true);
    this.#replica.visible.largeValues.requestHolders(env, to);
  }

  undelivered(): Partial<Undelivered> {
    const { table, visible } = this.#replica;
    const state = new Set<string>();
    const map = new Set<string>();
    const add = (entry: Entry): void => {
      if (this.#isOwn(entry)) (entry.type === 'map' ? map : state).add(entry.key);
    };
    for (const { entry } of table.unsharedRows()) add(entry);
    const { unsharedKeys } = visible.largeValues;
    for (const { entry, visible: shown } of unsharedKeys.size === 0 ? [] : table.rows()) {
      const reference = referenceOf(shown);
      if (reference === undefined || !unsharedKeys.has(contentKey(reference))) continue;
      // While the newest value is missing, no member can fetch the previous one.
      if (entry.type === 'map' && shown !== entry) map.add(entry.key);
      else add(entry);
    }
    const tags = state.delete(TAGS_KEY);
    // Services and adapters announce only what ends with this node.
    const lasting = [...state].filter((key) => !key.startsWith(ADAPTER_PREFIX) && !isReserved(key));
    return { tags, state: lasting, map: [...map] };
  }

  get #hasSharedEntries(): boolean {
    if (this.#isShared) return true;
    const { table } = this.#replica;
    const [row, lastChange] = [this.#unshared, this.#lastChange];
    if (row !== undefined && table.isUnshared(row, lastChange)) return false;
    [this.#unshared] = table.unsharedRows(lastChange);
    this.#isShared = this.#unshared === undefined && lastChange !== undefined;
    return this.#unshared === undefined;
  }

  #isOwn(entry: Entry): boolean {
    return (entry.type === 'map' ? entry.stamp.by : entry.owner) === this.#replica.ownNodeId;
  }
}
