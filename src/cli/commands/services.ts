import type { Command } from 'commander';
import { withCalls } from '../../agent/client/calls/with-calls.ts';
import { parseTags } from '../../core/setting-text.ts';
import { hasTags } from '../../membership/members/member-info.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { reportLost } from '../control/left-out.ts';
import { ExitCode } from '../exit-codes.ts';
import { tableColumns, writeError } from '../output.ts';
import { serviceLines } from '../text/service-text.ts';

interface ServiceFlags extends ControlFlags {
  readonly healthy?: boolean;
  readonly tag?: readonly string[];
}

export function registerServices(program: Command): void {
  addClusterOptions(program.command('services'))
    .description('list service instances, their health and their calls')
    .usage('[service] [options]')
    .argument('[service]', 'only this service; fails if no instance is healthy')
    .option('--healthy', 'only healthy instances')
    .option('--tag <key=value...>', 'only instances with these tags')
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, flags: ServiceFlags) => {
      const where = parseTags(flags.tag ?? []);
      const instances = await withCluster(flags, async (client) => {
        const report = await client.skills(name);
        const listed = withCalls(await client.services(), report)
          .filter(({ service }) => name === undefined || service === name)
          .filter(({ tags }) => hasTags(tags, where))
          .filter(({ isHealthy }) => isHealthy || flags.healthy !== true);
        print(flags, listed, serviceLines(listed, tableColumns(), report));
        await reportLost(client, name);
        return listed;
      });
      if (name === undefined || instances.some(({ isHealthy }) => isHealthy)) return;
      const filter = flags.tag === undefined ? '' : ' with these tags';
      writeError(`the service ${JSON.stringify(name)} has no healthy instance${filter}`);
      process.exitCode = ExitCode.Failed;
    });
}

const HELP = `
Programs offer services with \`cluster.services.offer\` or \`serve\`. The daemon
lists them under \`services\` in its config file.

For skills, which are served, it asks every member for its calls:
  running  handlers that are running, and slots
  failed   how many of each instance's last 20 calls threw or timed out
  median   how long those calls took
  oldest   how long the oldest waiting call has waited
  gave up  calls that gave up waiting in the last 30 s

Examples:
  hearsay services
  hearsay services search --healthy --json | jq -r '.[].address'`;
