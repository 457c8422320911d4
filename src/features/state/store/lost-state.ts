/**
 * Own state whose large values are missing from the data directory. The other members keep them for
 * a while after the restart, so this node fetches them and writes them again.
 */
import { coverageMark, type Content, type Peer } from '../../../core/index.ts';
import type { StateEntry } from '../entries/entry.ts';
import type { HeldValue } from '../entries/value.ts';
import type { ValueFetcher } from '../large-values/value-fetcher.ts';
import type { EntryTable } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { Admission } from './admission.ts';

interface Replica {
  readonly table: EntryTable;
  readonly admission: Admission;
  readonly fetcher: ValueFetcher;
  knows(entry: StateEntry): boolean;
  writeState(env: StateEnv, key: string, value: HeldValue): void;
}

export class LostState {
  /** By key. Their versions are below those of all later writes. */
  readonly entries = new Map<string, StateEntry>();
  readonly #replica: Replica;
  #hasAsked = false;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Call it when a member has answered a sync. */
  fetch(env: StateEnv, from: Peer): void {
    for (const entry of this.#hasAsked ? [] : this.entries.values())
      this.#replica.fetcher.add(env, entry, { from, shouldBroadcast: true });
    this.#hasAsked = true;
  }

  /** Returns true if the entry still needs its value. */
  recover(env: StateEnv, entry: StateEntry, fetched: Content | undefined): boolean {
    const replica = this.#replica;
    if (replica.knows(entry) || replica.admission.exceededLimit(entry) !== undefined) return false;
    if (fetched !== undefined) replica.table.contents.put(fetched, env.now);
    const value = replica.table.contents.valueOf(entry);
    if (value === undefined) return true;
    coverageMark('own-value-recovered');
    replica.writeState(env, entry.key, value);
    return false;
  }
}
