import type { Command } from 'commander';

export function registerDashboard(program: Command): void {
  program
    .command('dashboard')
    .description('serve a web dashboard for the application in this folder')
    .option('--http <port>', 'local port to serve on; 0 picks a free one', '0')
    .addHelpText('after', HELP)
    .action(async ({ http }: { readonly http: string }) => {
      const { serveDashboard } = await import('./dashboard/serve-dashboard.ts');
      await serveDashboard(http);
    });
}

const HELP = `
Joins the cluster as a read-only guest, invisible to the application. The URL
contains a token to keep out other users on this machine. An agent has its own
dashboard: see \`hearsay agent --http\`.

Examples:
  hearsay dashboard
  NODE_ENV=production hearsay dashboard --http 8080`;
