/** The commands `join`, `leave`, `evict` and `tags`. */
import type { Command } from 'commander';
import { splitList, parseTags } from '../../core/setting-text.ts';
import { addClusterOptions, addControlOptions, print } from '../control/control-options.ts';
import { withAgent, withCluster, type ControlFlags } from '../control/control-options.ts';
import { counted } from '../text/quantities.ts';
import { undeliveredText } from '../../cluster/events/log-event.ts';
import { ExitCode } from '../exit-codes.ts';
import { writeError, writeLines } from '../output.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';

export function registerMembership(program: Command): void {
  registerJoin(program);
  registerLeave(program);
  registerEvict(program);
  registerTags(program);
}

function registerJoin(program: Command): void {
  addControlOptions(program.command('join'))
    .description('tell a running daemon to join a cluster')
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
        client.join(seeds.flatMap(splitList)).catch(withoutFieldName),
      );
      print(flags, answer, [`joined: ${counted(answer.members, 'member')}`]);
    });
}

/** The agent names the field of the request, such as `seeds.0`, which the user never typed. */
function withoutFieldName(error: unknown): never {
  if (!(error instanceof HearsayError) || error.code !== 'BAD_OPTION') throw error;
  throw new UsageError(error.code, error.message.replaceAll(/(?<=^|; )seeds\.\d+: /g, ''));
}

function registerLeave(program: Command): void {
  addControlOptions(program.command('leave'))
    .description('gracefully leave the cluster and stop the daemon')
    .addHelpText(
      'after',
      `
The daemon first hands off any data that only it has. Other members then see it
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
  addClusterOptions(program.command('evict'))
    .description('remove members and stop their processes')
    .argument('<member...>', 'names of the members')
    .addHelpText(
      'after',
      `
An evicted daemon exits with code 4, and can rejoin after a restart. A daemon
cannot evict itself: use \`hearsay leave\`. If a name is unknown, the other
members are still evicted, and the exit code is 1.

Evict a machine that was switched off on purpose, and \`hearsay status\` stops
counting it as a failure.

Examples:
  hearsay evict web-7
  hearsay evict --app web-7-4211-ab12cd
  hearsay evict $(hearsay members --status dead --json | jq -r '.[].name')`,
    )
    .action(async (names: string[], flags: ControlFlags) => {
      // It stops processes, so it never guesses that the application is meant.
      await (flags.app === true ? withCluster : withAgent)(flags, async (client) => {
        const isSingle = names.length === 1;
        const members: { name: string; evicted: boolean }[] = [];
        for (const name of new Set(names)) {
          const evicted = await client.evict(name).catch((error: unknown) => {
            if (isSingle || !isRefusedName(error)) throw error;
            return false;
          });
          members.push({ name, evicted });
          if (!evicted) await reportNotEvicted(client, name);
          else if (flags.json !== true) writeLines([`evicted ${name}`]);
        }
        const evicted = members.every((member) => member.evicted);
        print(flags, isSingle ? { evicted } : { evicted, members }, []);
      });
    });
}

/** Over HTTP, an agent answers with an error where its control socket answers false. */
function isRefusedName(error: unknown): boolean {
  return error instanceof HearsayError && ['NO_SUCH_MEMBER', 'BAD_OPTION'].includes(error.code);
}

async function reportNotEvicted(client: HearsayClient, member: string): Promise<void> {
  const { name } = await client.info();
  writeError(
    name === member
      ? 'a daemon cannot evict itself: use `hearsay leave`'
      : `no member is named ${member}; \`hearsay members --all\` lists the names`,
  );
  process.exitCode = ExitCode.Failed;
}

interface TagsFlags extends ControlFlags {
  readonly remove?: readonly string[];
}

function registerTags(program: Command): void {
  addControlOptions(program.command('tags'))
    .description("show or change a daemon's tags, which are visible to all members")
    .argument('[key=value...]', 'tags to set; others are unchanged')
    .option('--remove <key>', 'tag to remove; repeatable', collectKeys)
    .addHelpText(
      'after',
      `
Prints the resulting tags. Other members see changes in about a second.
Restarting the daemon restores the tags from \`hearsay agent --tag\`. Exits with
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
        throw new UsageError('BAD_OPTION', `--remove: cannot both set and remove ${twice}`);
      }
      const isChange = texts.length + remove.length > 0;
      const { tags, missing } = await withAgent(flags, async (client) =>
        isChange ? client.changeTags(set, remove) : { tags: await client.tags(), missing: [] },
      );
      const lines = Object.entries(tags).map(([key, value]) => `${key}=${value}`);
      print(flags, tags, lines.sort());
      if (missing.length === 0) return;
      writeError(`the daemon has no tag ${missing.join(', ')}`);
      process.exitCode = ExitCode.Failed;
    });
}

function collectKeys(key: string, keys: readonly string[] = []): string[] {
  return [...keys, key];
}
