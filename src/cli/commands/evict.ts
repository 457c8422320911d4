import type { Command } from 'commander';
import {
  addControlOptions,
  print,
  withAgent,
  type ControlFlags,
} from '../control/control-options.ts';
import { ExitCode } from '../exit-codes.ts';
import { writeError } from '../output.ts';

export function registerEvict(program: Command): void {
  addControlOptions(program.command('evict'))
    .description('remove a member and stop its process')
    .argument('<member>', 'name of the member')
    .addHelpText(
      'after',
      `
The member's agent stops with exit code 4. It can join again after a restart. An
agent cannot evict itself: use \`hearsay leave\`.

Example:
  hearsay evict web-7`,
    )
    .action(async (member: string, flags: ControlFlags) => {
      await withAgent(flags, async (client) => {
        const evicted = await client.evict(member);
        print(flags, { evicted }, evicted ? [`evicted ${member}`] : []);
        if (evicted) return;
        const { name } = await client.info();
        const text =
          name === member
            ? 'an agent cannot evict itself: use `hearsay leave`'
            : `no member is named ${member}; \`hearsay members --all\` lists the names`;
        writeError(text);
        process.exitCode = ExitCode.Failed;
      });
    });
}
