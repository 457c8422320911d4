/** Checks the requests of a rolling restart. It reads only what the processes have logged. */
import type { Entry } from '../recipes/history.ts';
import { linesOf } from './team.ts';

/** For each rule, the IDs of the requests that broke it. */
export type Violations = Readonly<Record<keyof typeof NO_VIOLATIONS, readonly string[]>>;

/** Except for `failed`, each field stands for something that must happen exactly once. */
export const NO_VIOLATIONS = {
  failed: [],
  result: [],
  handlerRun: [],
  nestedCall: [],
  event: [],
  write: [],
  lock: [],
} as const;

/** @param observers IDs of the processes that must each see every event, write and ledger entry */
export function violationsOf(entries: readonly Entry[], observers: readonly number[]): Violations {
  const idsOf = (verb: string, among = entries) => linesOf(among, verb).map(({ id }) => id);
  const issued = new Set(idsOf('issues'));
  const notOnce = (ids: readonly string[]): string[] => {
    const counts = new Map([...issued].map((id) => [id, 0]));
    for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1);
    return [...counts.keys()].filter((id) => counts.get(id) !== 1 || !issued.has(id));
  };
  const logs = observers.map((observer) => entries.filter(({ pid }) => pid === observer));
  const notSeenOnce = (verb: string) => [
    ...new Set(logs.flatMap((log) => notOnce(idsOf(verb, log)))),
  ];
  return {
    failed: idsOf('fails'),
    result: notOnce(idsOf('answered')),
    handlerRun: notOnce(idsOf('starts')),
    nestedCall: notOnce(idsOf('serves')),
    event: notSeenOnce('sees-event'),
    write: notSeenOnce('sees-write'),
    lock: notSeenOnce('sees-lock'),
  };
}
