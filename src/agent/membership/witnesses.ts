/** A guest has only just joined, so it asks the oldest members what happened before. */
import type { Cluster } from '../../cluster/cluster.ts';
import { AGES_MAX, AGES_QUERY, ENTRIES_QUERY } from '../../live/history/history-answers.ts';
import { MEMBER_TIMES, type MemberHistory } from '../../live/history/member-history.ts';
import type { MemberDetails } from '../client/messages.ts';
import { parseEntries } from './parse-entries.ts';

/** Resolves to undefined if no witness has a record of the member. */
export async function witnessedHistory(
  cluster: Cluster,
  name: string,
): Promise<Pick<MemberDetails, 'history' | 'recordedBy'> | undefined> {
  return othersFirst(await askWitnesses(cluster, ENTRIES_QUERY, name), name)
    .map(({ from, items }) => ({ history: parseEntries(items), recordedBy: from }))
    .find(({ history }) => history.length > 0);
}

/** Tells the history since when the live members have had their status and quality. */
export async function backdateMembers(cluster: Cluster, history: MemberHistory): Promise<void> {
  const names = [...cluster.members].slice(0, AGES_MAX).map(({ name }) => name);
  const reports = await askWitnesses(cluster, AGES_QUERY, names);
  for (const [i, name] of names.entries()) {
    const ages = [othersFirst(reports, name)[0]?.items[i]].flat();
    for (const [at, time] of MEMBER_TIMES.entries()) {
      const ageMs = ages[at];
      if (typeof ageMs === 'number' && ageMs < Date.now()) history.backdate(name, time, ageMs);
    }
  }
}

interface Report {
  readonly from: string;
  readonly items: readonly unknown[];
}

/** Resolves to their reports, that of the oldest first. Release 0.2 gives none. */
async function askWitnesses(cluster: Cluster, query: string, payload: unknown): Promise<Report[]> {
  const names = [...cluster.members]
    .filter(({ status }) => status === 'alive')
    .sort((a, b) => a.start - b.start)
    .slice(0, WITNESSES_MAX)
    .map(({ name }) => name);
  if (names.length === 0 || cluster.phase !== 'running') return [];
  const reports: Report[] = [];
  const answers = cluster.query(query, payload, { names, timeoutMs: TIMEOUT_MS });
  for await (const { from, value } of answers) {
    if (Array.isArray(value)) reports.push({ from, items: value });
  }
  return reports.sort((a, b) => names.indexOf(a.from) - names.indexOf(b.from));
}

/** A member is the worst witness of its own silence. */
function othersFirst(reports: readonly Report[], name: string): Report[] {
  return reports.toSorted((a, b) => Number(a.from === name) - Number(b.from === name));
}

/** One of them may be the member in question, and one may hang. */
const WITNESSES_MAX = 3;
const TIMEOUT_MS = 1000;
