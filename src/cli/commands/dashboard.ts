import type { Command } from 'commander';
import { expectOption, type ExpectFlags } from '../control/expect-option.ts';

export function registerDashboard(program: Command): void {
  program
    .command('dashboard')
    .description('serve a web dashboard for the application in this folder')
    .option('--http <port>', 'local port to serve on; 0 picks a free one', '0')
    .addOption(expectOption())
    .addHelpText('after', HELP)
    .action(async ({ expect = [], http }: ExpectFlags & { readonly http: string }) => {
      const { serveDashboard } = await import('./dashboard/serve-dashboard.ts');
      await serveDashboard(http, expect);
    });
}

const HELP = `
Joins the cluster as a read-only guest, invisible to the application. The URL
contains a token to keep out other users on this machine. A daemon has its own
dashboard: see \`hearsay agent --http\`. To set a minimum there, add ?expect=3
to its URL.

Examples:
  hearsay dashboard
  hearsay dashboard --expect 3 --expect role=db:1
  NODE_ENV=production hearsay dashboard --http 8080`;
