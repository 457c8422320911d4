import type { Command } from 'commander';
import { undeliveredText } from '../../cluster/events/log-event.ts';
import {
  addControlOptions,
  print,
  withAgent,
  type ControlFlags,
} from '../control/control-options.ts';

export function registerLeave(program: Command): void {
  addControlOptions(program.command('leave'))
    .description('make an agent leave its cluster and stop')
    .addHelpText(
      'after',
      `
Other members see it as "left", not as failed. Before that, they get the data
that only this agent has. The signal SIGTERM does the same.

Example:
  hearsay leave --name web-2`,
    )
    .action(async (flags: ControlFlags) => {
      const { undelivered } = await withAgent(flags, async (client) => client.leave());
      const rest = undelivered && `, but ${undeliveredText(undelivered)}`;
      print(flags, { left: true, undelivered }, [`left${rest ?? ''}`]);
    });
}
