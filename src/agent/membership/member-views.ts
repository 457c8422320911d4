/** Asks agents how they saw a member over time, because each has its own view of it. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { Content } from '../../features/kit/content.ts';
import { STATUS_AFTER } from '../client/history-entry.ts';
import type { HistoryEntry, RecordedView, RecordedStatus } from '../client/history-entry.ts';
import type { Status } from '../../core/index.ts';

/** Query that each agent answers with its latest status changes of a member. */
export const VIEWS_QUERY = 'hearsay:member-view';

/** Returns the latest changes as `[time, status]`, so that they fit an answer. */
export function answerView(history: readonly HistoryEntry[]): [number, Status][] {
  const changes: [number, Status][] = [];
  for (const { at, type } of history) {
    const status = STATUS_AFTER[type];
    if (status !== undefined && status !== changes.at(-1)?.[1]) changes.push([at, status]);
  }
  return changes.slice(-CHANGES_MAX);
}

/** Resolves to the views of some other members. Those without an agent do not answer. */
export async function collectViews(cluster: Cluster, name: string): Promise<RecordedView[]> {
  const others = [...cluster.members].filter((other) => ![name, cluster.name].includes(other.name));
  const names = others.slice(0, MEMBERS_MAX).map((other) => other.name);
  if (names.length === 0) return [];
  const views: RecordedView[] = [];
  const answers = cluster.query(VIEWS_QUERY, name, { names, timeoutMs: TIMEOUT_MS });
  for await (const answer of answers) {
    const changes = 'value' in answer ? changesIn(answer.value) : undefined;
    if (changes !== undefined) views.push({ from: answer.from, changes });
  }
  return views.sort((a, b) => (a.from < b.from ? -1 : 1));
}

/** Returns undefined if another member has sent anything else. */
function changesIn(value: Content | undefined): RecordedStatus[] | undefined {
  if (!Array.isArray(value)) return undefined;
  return value.flatMap((change) => {
    const [at, status] = Array.isArray(change) ? change : [];
    const known = STATUSES.find((one) => one === status);
    return typeof at === 'number' && known !== undefined ? [{ at, status: known }] : [];
  });
}

const STATUSES: readonly Status[] = ['alive', 'suspect', 'dead', 'left', 'evicted'];

/** An answer that all releases read has at most 1,023 bytes. */
const CHANGES_MAX = 30;
/** More rows than a person compares. */
const MEMBERS_MAX = 20;
const TIMEOUT_MS = 1000;
