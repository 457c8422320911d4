import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { client, members } from './live-cluster.ts';
import { usePolledAnswer, type PolledAnswer } from './use-answer.ts';

/** The minimums in the page's address, as in `?expect=3&expect=role=db:1`. */
const expect = new URLSearchParams(location.search).getAll('expect').filter((text) => text !== '');

/** Follows the summary behind `hearsay status`. */
export function useSummary(): PolledAnswer<ClusterStatus> {
  const refreshMs = REFRESH_MS + members.peek().size * MS_PER_MEMBER;
  return usePolledAnswer(async () => client.status({ expect }), refreshMs);
}

/** Keeps the headline in step with the table, which follows events. */
const REFRESH_MS = 500;
/** The agent visits every member, so it's asked less often: every 3 s for 10,000 members. */
const MS_PER_MEMBER = 0.25;
