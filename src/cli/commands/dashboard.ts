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
    .description('serve a web dashboard for the application in this folder')
    .option('--http <port>', 'local port to serve on; 0 picks a free one', '0')
    .addHelpText('after', HELP)
    .action(dashboard);
}

const HELP = `
Joins the cluster as a read-only guest, invisible to the application. The URL
contains a token to keep out other users on this machine. An agent has its own
dashboard: see \`hearsay agent --http\`.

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
      writeLines([`Dashboard for ${name} (Ctrl-C to stop): ${url}/#token=${token}`]);
      for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void cluster.leave());
      const { error } = await cluster.closed;
      if (error !== undefined) throw error as Error;
    },
    { http, httpTokens: [`read:${token}`] },
  );
}

/** As strong as the secret of the cluster. */
const TOKEN_BYTES = 32;
