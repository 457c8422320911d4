/** Queries by which commands and dashboards read the history that a node has recorded. */
import { statusChanges, type HistoryEntry } from '../../cluster/events/history-entry.ts';
import type { Status } from '../../core/index.ts';
import type { BuiltInAnswers } from '../../features/queries/api/queries.ts';
import { MEMBER_TIMES, type MemberHistory } from './member-history.ts';

/** Asks for the latest status changes of a member. */
export const VIEWS_QUERY = 'hearsay:member-view';
/** Asks for the latest entries about a member. */
export const ENTRIES_QUERY = 'hearsay:member-history';
/** Asks for the latest entries about all members. */
export const LATEST_QUERY = 'hearsay:latest-history';
/** Asks for the ages of the `MEMBER_TIMES` of each `[name, status]`, in ms. 0 if one is unknown. */
export const AGES_QUERY = 'hearsay:member-ages';
/** Asks a member for its own latest pauses. */
export const PAUSES_QUERY = 'hearsay:pauses';

export function historyAnswers(history: () => MemberHistory): BuiltInAnswers {
  const agesOf = (pair: unknown): number[] => {
    const [name, status] = [pair].flat();
    return MEMBER_TIMES.map((time) => history().ageOf(String(name), status, time));
  };
  return {
    [VIEWS_QUERY]: ({ payload }) => answerView(history().entriesOf(String(payload))),
    [ENTRIES_QUERY]: ({ payload }) => history().entriesOf(String(payload)).slice(-ENTRIES_MAX),
    [LATEST_QUERY]: () => history().latest(ENTRIES_MAX),
    [PAUSES_QUERY]: () => history().pauses(),
    [AGES_QUERY]: ({ payload }) => [payload].flat().slice(0, AGES_MAX).map(agesOf),
  };
}

/** Returns the latest changes as `[time, status]`, so that they fit an answer. */
export function answerView(history: readonly HistoryEntry[]): [number, Status][] {
  return statusChanges(history)
    .slice(-CHANGES_MAX)
    .map(({ at, status }) => [at, status]);
}

/** An answer of at most 1,023 bytes needs no channel. */
const CHANGES_MAX = 30;
/** So many entries, and so many names, fit the 64 kB of a query even if all names are long. */
const ENTRIES_MAX = 32;
export const AGES_MAX = 200;
