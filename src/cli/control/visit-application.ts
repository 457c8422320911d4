/** Joins the cluster of an application as a guest, with an agent inside this process. */
import { Agent } from '../../agent/agent.ts';
import type { HttpOptions } from '../../agent/http/http-options.ts';
import { backdateMembers } from '../../agent/membership/witnesses.ts';
import { undeliveredText } from '../../cluster/events/log-event.ts';
import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';
import { HearsayError } from '../../core/index.ts';
import { missingText } from '../../cluster/discovery/port-watches.ts';
import { DISCOVERY_QUERY } from '../../live/discovery/guest.ts';
import type { Discovery } from '../../live/discovery/discover.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { isObserver } from '../../membership/members/guest.ts';
import { withFlagNames } from '../flag-names.ts';
import type { FoundApplication } from './find-application.ts';

/**
 * Calls `run` while the guest is a member.
 *
 * @throws HearsayError NO_AGENT if no process of the application answers, unless the guest may
 * start the cluster, or if none confirms its writes
 */
export async function visitApplication<T>(
  { discovery, mayStart }: FoundApplication,
  run: (agent: Agent) => Promise<T>,
  http: HttpOptions = {},
): Promise<T> {
  const { options, source } = discovery;
  const onlyLooks = isObserver({ tags: options.tags ?? {} });
  const missing = (why: string, cause?: unknown): HearsayError => {
    const text = `no process in ${options.cluster} is responding ${source.place}`;
    return new HearsayError('NO_AGENT', `${text}: ${why}`, { cause });
  };
  // The seeds of a command are never a function.
  const agent = await Agent.open({ ...(options as JoinClusterOptions), ...http }, discovery);
  try {
    await agent.cluster.join().catch((error: Error) => {
      if (!(error instanceof HearsayError)) throw error;
      // A guest takes these from variables, not from flags.
      const text = withFlagNames(error.message).replaceAll(
        /--(cluster|secret|join)(?![\w-])/g,
        (_, name: string) => `HEARSAY_${name.toUpperCase()}`,
      );
      throw onlyLooks ? missing(text, error) : new HearsayError(error.code, text, { cause: error });
    });
    const live = liveClusterOf('visit', agent.cluster);
    const advice = process.env['HEARSAY_JOIN'] ? ADVICE + SEEDS_ADVICE : ADVICE;
    if (!mayStart && !(await hasApplication(agent, discovery, onlyLooks)))
      throw missing(live.missing.length > 0 ? missingText(live.missing) : advice);
    if (onlyLooks) await backdateMembers(agent.cluster, live.history);
    const result = await run(agent);
    await handOver(agent);
    return result;
  } finally {
    await agent.cluster.leave();
    await agent.close();
  }
}

/** Leaves. The events and writes of a guest end with it, unless a member takes them. */
async function handOver({ cluster }: Agent): Promise<void> {
  const { events = 0, map = [] } = (await cluster.leave()).undelivered ?? {};
  if (events + map.length === 0) return;
  const lost = undeliveredText({ events, map, state: [], tags: false });
  throw new HearsayError('NO_AGENT', `${lost}: check that the application is still running`);
}

/** Agents do not count, because a check of a stopped agent must fail although its peers run. */
async function hasApplication(
  { cluster }: Agent,
  { type }: Discovery,
  onlyLooks: boolean,
): Promise<boolean> {
  const { answered } = await cluster.query(DISCOVERY_QUERY, undefined, { limit: 1 }).result;
  if (answered > 0) return true;
  // `hearsay lock --app` may run alone. As a guest it gets no query, but it leads.
  return onlyLooks && type === 'one-machine' && cluster.locks().then(Array.isArray, () => false);
}

const ADVICE =
  'check that it is running, is not blocking its event loop, and calls joinCluster without a ' +
  'name or certificates';
const SEEDS_ADVICE = ". If only its seeds are down, set HEARSAY_JOIN to the process's own address";
