/** A guest has only just joined, so it asks the oldest members what happened before. */
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NamedHistoryEntry } from '../../cluster/events/history-entry.ts';
import {
  AGES_MAX,
  AGES_QUERY,
  ENTRIES_QUERY,
  LATEST_QUERY,
} from '../../live/history/history-answers.ts';
import { MEMBER_TIMES, type MemberHistory } from '../../live/history/member-history.ts';
import { liveClusterOf, MISSING_QUERY } from '../../live/live-cluster.ts';
import { isLive } from '../../membership/api/member.ts';
import { isGuest } from '../../membership/members/guest.ts';
import type { MemberDetails, MissingProcess } from '../client/messages.ts';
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

/** Tells the history since when the members have had their status and quality. */
export async function backdateMembers(cluster: Cluster, history: MemberHistory): Promise<void> {
  const departed = cluster.members.all().filter((member) => !isLive(member));
  const members = [...cluster.members, ...departed].slice(0, AGES_MAX);
  const pairs = members.map(({ name, status }) => [name, status]);
  const reports = await askWitnesses(cluster, AGES_QUERY, pairs);
  for (const [i, { name, status }] of members.entries()) {
    // A witness that hangs delays the others, and may be suspected meanwhile.
    if (cluster.members.get(name)?.status !== status) continue;
    const ages = othersFirst(reports, name).map(({ items }) => [items[i]].flat());
    for (const [at, time] of MEMBER_TIMES.entries()) {
      const ageMs = ages.map((each) => each[at]).find(isAge);
      if (ageMs !== undefined) history.backdate(name, time, ageMs);
    }
  }
}

/** Gives the history the latest entries of the oldest witness. */
export async function adoptLatest(cluster: Cluster, history: MemberHistory): Promise<void> {
  const [oldest] = await askWitnesses(cluster, LATEST_QUERY, undefined);
  history.adopt(
    parseEntries(oldest?.items ?? [])
      .filter(
        (entry): entry is NamedHistoryEntry => 'name' in entry && typeof entry.name === 'string',
      )
      .map((entry) => (entry.type === 'failed' ? { ...entry, own: false } : entry)),
  );
}

export const missingProcess = z.lazy(() =>
  z.object({
    address: z.string(),
    name: z.string().nullable().describe('Null if it has never been a member'),
    sign: z
      .enum(['accepts', 'renews'])
      .describe('Evidence that it is running: it accepts connections or renews its referee entry'),
  }),
);

/** A guest adds what the witnesses miss, because it may not have their source of discovery. */
export async function missingProcesses(cluster: Cluster): Promise<MissingProcess[]> {
  const reports = isGuest(cluster.self)
    ? await askWitnesses(cluster, MISSING_QUERY, undefined)
    : [];
  const all = [
    ...liveClusterOf('missing', cluster).missing,
    ...reports.flatMap(({ items }) => items),
  ];
  const valid = all.flatMap((item) => missingProcess.safeParse(item).data ?? []);
  return [...new Map(valid.map((one) => [one.address, one])).values()];
}

function isAge(ms: unknown): ms is number {
  return typeof ms === 'number' && ms > 0 && ms < Date.now();
}

interface Report {
  readonly from: string;
  readonly items: readonly unknown[];
}

/** Resolves to their reports, that of the oldest first. */
export async function askWitnesses(
  cluster: Cluster,
  query: string,
  payload: unknown,
): Promise<Report[]> {
  const names = [...cluster.members]
    .filter(({ status }) => status === 'alive')
    .sort((a, b) => a.start - b.start)
    .slice(0, WITNESSES_MAX)
    .map(({ name }) => name);
  if (names.length === 0 || cluster.phase !== 'running') return [];
  const reports: Report[] = [];
  const answers = cluster.query(query, payload, { names, timeoutMs: TIMEOUT_MS });
  for await (const { from, value } of answers) {
    if (value !== undefined) reports.push({ from, items: Array.isArray(value) ? value : [value] });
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
