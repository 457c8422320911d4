import type { Command } from 'commander';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { terminalColumns, writeError } from '../output.ts';

export function registerInfo(program: Command): void {
  addClusterOptions(program.command('info'))
    .description("show a daemon's phase, health and counters")
    .addHelpText(
      'after',
      `
Counters reset when the daemon starts. Selected rows:
  zones           live members per zone; its relays gossip with other zones
  declared dead   failed members, grouped by who declared them dead
  declared later  verdicts postponed because this node was unhealthy
  ignored         messages over a limit, or that this node did not expect
  rejected        invalid input, by reason
  late timers     the process was paused or short of CPU

Examples:
  hearsay info
  hearsay info --json | jq .counters.rejected`,
    )
    .action(async (flags: ControlFlags) => {
      const { applicationLines, infoLines, messageTable } = await import('../text/info-text.ts');
      const info = await withCluster(flags, async (client) => client.info());
      if (info.isGuest === true) {
        if (flags.json === true) writeError("this describes the command's own guest node");
        return print(flags, info, applicationLines(info, terminalColumns()));
      }
      const table = messageTable(info.counters).trimEnd().split('\n');
      print(flags, info, [...infoLines(info, terminalColumns()), '', ...table]);
    });
}
