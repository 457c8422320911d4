import { expectQuery } from '../../../agent/client/status/minimums.ts';
import { adoptLatest } from '../../../agent/membership/witnesses.ts';
import { liveClusterOf } from '../../../live/live-cluster.ts';
import { drawToken } from '../../../live/user-credentials.ts';
import { findApplication, noApplicationError } from '../../control/find-application.ts';
import { visitApplication } from '../../control/visit-application.ts';
import { writeLines } from '../../output.ts';

/** Joins the application in this folder as a guest, and serves its dashboard until Ctrl-C. */
export async function serveDashboard(http: string, expect: readonly string[]): Promise<void> {
  const application = await findApplication('observer');
  if (application === undefined) throw noApplicationError();
  const token = drawToken();
  const query = expect.length === 0 ? '' : `?${expectQuery(expect).toString()}`;
  await visitApplication(
    application,
    async ({ cluster, url }) => {
      await adoptLatest(cluster, liveClusterOf('dashboard', cluster).history);
      const name = application.discovery.options.cluster;
      writeLines([`Dashboard for ${name} (Ctrl-C to stop): ${url}/${query}#token=${token}`]);
      for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void cluster.leave());
      const { error } = await cluster.closed;
      if (error !== undefined) throw error as Error;
    },
    { http, httpTokens: [`read:${token}`] },
  );
}
