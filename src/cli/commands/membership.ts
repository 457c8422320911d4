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
    .description('tell a running agent to join a cluster')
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
    .description('gracefully leave the cluster and stop the agent')
    .addHelpText(
      'after',
      `
The agent first hands off any data that only it has. Other members then see it
as "left" rather than failed. SIGTERM does the same.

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
The member's agent exits with code 4, and can rejoin after a restart. An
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
    .description("show or change an agent's tags, which are visible to all members")
    .argument('[key=value...]', 'tags to set; others are unchanged')
    .option('--remove <key>', 'tag to remove; repeatable', collectKeys)
    .addHelpText(
      'after',
      `
Prints the resulting tags. Other members see changes in about a second.
Restarting the agent restores the tags from \`hearsay agent --tag\`. Exits with
code 1 if a tag to remove doesn't exist.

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
