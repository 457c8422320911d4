import { randomBytes } from 'node:crypto';
import type { Command } from 'commander';
import { adoptLatest } from '../../agent/membership/witnesses.ts';
import { liveClusterOf } from '../../live/live-cluster.ts';
import { findApplication, noApplicationError } from '../control/find-application.ts';
import { visitApplication } from '../control/visit-application.ts';
import { writeLines } from '../output.ts';

export function registerDashboard(program: Command): void {
  program
    .command('dashboard')
    .description('show the cluster of the application in this folder in a browser')
    .option('--http <port>', 'port of the page on this machine; 0 picks a free one', '0')
    .addHelpText('after', HELP)
    .action(dashboard);
}

const HELP = `
It joins the cluster as a guest that the application does not see, and only reads.
The address contains a token, so that other users of this machine cannot look.
An agent has its own dashboard: see \`hearsay agent --http\`.

Examples:
  hearsay dashboard
  NODE_ENV=production hearsay dashboard --http 8080`;

async function dashboard({ http }: { readonly http: string }): Promise<void> {
  const application = await findApplication('observer');
  if (application === undefined) throw noApplicationError();
  const token = randomBytes(TOKEN_BYTES).toString('base64url');
  await visitApplication(
    application,
    async ({ cluster, url }) => {
      await adoptLatest(cluster, liveClusterOf('dashboard', cluster).history);
      const name = application.discovery.options.cluster;
      writeLines([`Dashboard of ${name}, until Ctrl-C: ${url}/#token=${token}`]);
      for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void cluster.leave());
      const { error } = await cluster.closed;
      if (error !== undefined) throw error as Error;
    },
    { http, httpTokens: [`read:${token}`] },
  );
}

/** As strong as the secret of the cluster. */
const TOKEN_BYTES = 32;
