import type { Command } from 'commander';
import { splitList } from '../../core/setting-text.ts';
import {
  addControlOptions,
  print,
  withAgent,
  type ControlFlags,
} from '../control/control-options.ts';
import { counted } from '../text/counted.ts';

export function registerJoin(program: Command): void {
  addControlOptions(program.command('join'))
    .description('make a running agent join a cluster')
    .argument('<host:port...>', 'members of the cluster; one reachable address is enough')
    .addHelpText(
      'after',
      `
Examples:
  hearsay join 10.0.0.4:7946
  hearsay join --name web-2 10.0.0.4 10.0.0.5`,
    )
    .action(async (seeds: string[], flags: ControlFlags) => {
      const answer = await withAgent(flags, async (client) =>
        client.join(seeds.flatMap(splitList)),
      );
      print(flags, answer, [`joined: ${counted(answer.members, 'member')}`]);
    });
}
