import type { Command } from 'commander';
import { UsageError } from '../../core/index.ts';
import { parseTags } from '../../core/setting-text.ts';
import {
  addControlOptions,
  print,
  withAgent,
  type ControlFlags,
} from '../control/control-options.ts';
import { ExitCode } from '../exit-codes.ts';
import { writeError } from '../output.ts';

interface TagsFlags extends ControlFlags {
  readonly remove?: readonly string[];
}

export function registerTags(program: Command): void {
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
