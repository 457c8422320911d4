import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { client, members } from './live-cluster.ts';
import { usePolledAnswer, type PolledAnswer } from './use-answer.ts';

/** Follows the summary behind `hearsay status`. */
export function useSummary(): PolledAnswer<ClusterStatus> {
  const refreshMs = REFRESH_MS + members.peek().size * MS_PER_MEMBER;
  return usePolledAnswer(async () => client.status(), refreshMs);
}

/** Keeps the headline in step with the table, which follows events. */
const REFRESH_MS = 500;
/** The agent visits every member, so it's asked less often: every 3 s for 10,000 members. */
const MS_PER_MEMBER = 0.25;
