/** The commands `join`, `leave`, `evict` and `tags`. */
import type { Command } from 'commander';
import { splitList, parseTags } from '../../core/setting-text.ts';
import { addControlOptions, print, withAgent } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { counted } from '../text/quantities.ts';
import { undeliveredText } from '../../cluster/events/log-event.ts';
import { ExitCode } from '../exit-codes.ts';
import { writeError } from '../output.ts';
import { UsageError } from '../../core/index.ts';

export function registerMembership(program: Command): void {
  registerJoin(program);
  registerLeave(program);
  registerEvict(program);
  registerTags(program);
}

function registerJoin(program: Command): void {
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

function registerLeave(program: Command): void {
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

function registerEvict(program: Command): void {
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

interface TagsFlags extends ControlFlags {
  readonly remove?: readonly string[];
}

function registerTags(program: Command): void {
  addControlOptions(program.command('tags'))
    .description('show or change the tags of an agent, which all members see')
    .argument('[key=value...]', 'tags to set; other tags stay')
    .option('--remove <key>', 'tag to remove; repeatable', collectKeys)
    .addHelpText(
      'after',
      `
Prints the resulting tags. Other members see a change after about a second. A
restart of the agent restores the tags of \`hearsay agent --tag\`. Exit code 1: a
tag to remove did not exist.

Examples:
  hearsay tags
  hearsay tags role=db zone=b
  hearsay tags draining=yes --remove role --name web-2`,
    )
    .action(async (texts: string[], { remove = [], ...flags }: TagsFlags) => {
      const set = parseTags(texts);
      const twice = remove.find((key) => Object.hasOwn(set, key));
      if (twice !== undefined) {
        throw new UsageError('BAD_OPTION', `--remove: set ${twice} or remove it, not both`);
      }
      const isChange = texts.length + remove.length > 0;
      const { tags, missing } = await withAgent(flags, async (client) =>
        isChange ? client.changeTags(set, remove) : { tags: await client.tags(), missing: [] },
      );
      const lines = Object.entries(tags).map(([key, value]) => `${key}=${value}`);
      print(flags, tags, lines.sort());
      if (missing.length === 0) return;
      writeError(`the agent has no tag ${missing.join(', ')}`);
      process.exitCode = ExitCode.Failed;
    });
}

function collectKeys(key: string, keys: readonly string[] = []): string[] {
  return [...keys, key];
}
