/** The last step of the first sync: the entries are here, but their large values may not be. */
import { compareEntries, type Entry } from '../entries/entry.ts';
import type { EntryRow } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { ValueFetcher } from '../large-values/value-fetcher.ts';
import type { StateReplica } from '../store/state-replica.ts';

export class ValueWait {
  readonly #fetcher: ValueFetcher;
  /** Fixed at the start, so that later writes cannot prolong the wait. */
  readonly #awaited: (readonly [EntryRow, Entry])[];

  constructor({ visible }: StateReplica) {
    this.#fetcher = visible.largeValues.fetcher;
    this.#awaited = visible.pendingRows().map((row) => [row, row.entry]);
  }

  /**
   * True if all values have arrived, or if no member delivers the rest, which it then reports.
   *
   * @param reachableForMs how long every process that may hold a value has been reachable
   */
  isOver(env: StateEnv, reachableForMs: number): boolean {
    const [awaited, fetcher] = [this.#awaited, this.#fetcher];
    while (awaited.length > 0 && hasReached(...awaited.at(-1)!)) awaited.pop();
    if (awaited.length === 0) return true;
    const isAsked = reachableForMs >= fetcher.retryMs + REPLY_MS_MAX;
    if (!isAsked || fetcher.isExpecting) return false;
    if (awaited.some(([row, entry]) => entry.type === 'map' && !hasReached(row, entry)))
      fetcher.reportOverdue(env);
    return true;
  }
}

/** True if the application sees this entry or a later one, or the row is removed. */
function hasReached({ change, visible }: EntryRow, entry: Entry): boolean {
  return change === 0 || (visible !== undefined && compareEntries(visible, entry) >= 0);
}

const REPLY_MS_MAX = 2000;
