import type { Command } from 'commander';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { terminalColumns } from '../output.ts';

export function registerInfo(program: Command): void {
  addClusterOptions(program.command('info'))
    .description('show the state of an agent: phase, health, counters')
    .addHelpText(
      'after',
      `
Counters start at 0 with the agent. Some rows:
  zones           live members of each zone; its relays gossip with other zones
  declared dead   failed members, by the node that declared them dead
  declared later  such decisions that waited because this node had a problem
  ignored         messages over a limit, or that this node did not expect
  rejected        invalid input, by reason
  late timers     the process was paused or short of CPU

Examples:
  hearsay info
  hearsay info --json | jq .counters.rejected`,
    )
    .action(async (flags: ControlFlags) => {
      const { infoLines, messageTable } = await import('../text/info-text.ts');
      const info = await withCluster(flags, async (client) => client.info());
      const table = messageTable(info.counters).trimEnd().split('\n');
      print(flags, info, [...infoLines(info, terminalColumns()), '', ...table]);
    });
}
