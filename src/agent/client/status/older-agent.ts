/** Computes on the client what an older agent can't. */
import { isTimeout, type NamedHistoryEntry } from '../../../cluster/events/history-entry.ts';
import { groupBy } from '../../../core/group-by.ts';
import { HearsayError } from '../../../core/index.ts';
import type { AgentInfo } from '../agent-info.ts';
import { HISTORY_MAX, type ListedMember } from '../messages.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { RECENT_MS, type Facts, type Minimum } from './facts.ts';
import { countExpected, isShort } from './minimums.ts';
import { summarize } from './summarize.ts';

interface OlderAgent {
  info(): Promise<AgentInfo>;
  members(all: boolean): Promise<ListedMember[]>;
  history(): Promise<NamedHistoryEntry[]>;
  services(): Promise<Facts['instances']>;
}

/** An agent running 0.5 or earlier has no summary. */
export async function olderAgentStatus(
  agent: OlderAgent,
  recentMs: number | undefined,
  minimums: readonly Minimum[],
): Promise<ClusterStatus> {
  const [info, members, history, instances] = await Promise.all([
    agent.info(),
    agent.members(true),
    agent.history().catch(ignoreUnknownRoute),
    agent.services().catch(ignoreUnknownRoute),
  ]);
  const now = Date.now();
  const startedAt = now - info.uptimeMs;
  const since = new Map(members.map((member) => [member.name, member.since]));
  const failures = (history ?? [])
    .filter((entry) => entry.type === 'failed')
    .map((entry) => ({ ...entry, tags: {}, isTimeout: isTimeout(entry) }));
  return summarize({
    now,
    recentMs: recentMs ?? RECENT_MS,
    keepsLostGroups: recentMs === undefined,
    minimums,
    lives: { all: [], completeFrom: now },
    locksBlocked: info.locks?.state === 'blocked' ? info.locks.why : undefined,
    isJoined: info.phase === 'running',
    isComplete: false,
    members,
    endedAt: (name) => since.get(name) ?? undefined,
    failures: groupBy(failures, ({ name }) => name),
    historyFrom: history === undefined ? now : (history.at(-HISTORY_MAX)?.at ?? startedAt),
    instances: instances ?? [],
  });
}

/** An agent running 0.6 or 0.7 knows no minimums, so its warnings about old failures remain. */
export async function withMinimums(
  agent: OlderAgent,
  status: ClusterStatus,
  minimums: readonly Minimum[],
): Promise<ClusterStatus> {
  if (status.expected !== undefined || minimums.length === 0) return status;
  const expected = countExpected(await agent.members(false), minimums);
  const isWorse = expected.some(isShort) && ['ok', 'warning'].includes(status.verdict);
  return { ...status, verdict: isWorse ? 'failing' : status.verdict, expected };
}

/** Over HTTP, an agent refuses a parameter that it doesn't know, or that is repeated. */
export function isRefusedQuery(error: unknown): boolean {
  return error instanceof HearsayError && error.code === 'BAD_OPTION';
}

/** Rethrows any other error. The second wording is that of 0.1. */
export function ignoreUnknownRoute(error: Error): undefined {
  if (!/^(unknown route|there is no GET) /.test(error.message)) throw error;
  return undefined;
}
