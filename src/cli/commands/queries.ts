import { Option, type Command } from 'commander';
import { parseValue } from '../../agent/client/parse-value.ts';
import { UsageError } from '../../core/index.ts';
import { parseTags } from '../../core/setting-text.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { ExitCode } from '../exit-codes.ts';
import { integerBetween, parseSeconds } from '../flags.ts';
import { writeError } from '../output.ts';
import { widthOf } from '../text/width.ts';
import { answerLines, summaryText, type SummaryNotice } from '../text/query-text.ts';
import { addValueType, type ValueFlags } from '../value.ts';

interface QueryFlags extends ControlFlags, Pick<ValueFlags, 'as'> {
  readonly tag: readonly string[];
  readonly node: readonly string[];
  readonly timeout: number;
  readonly limit?: number;
}

export function registerQueries(program: Command): void {
  addValueType(addClusterOptions(program.command('query')))
    .description('send a query to all or some members and print their answers')
    .usage('<query> [payload] [options]')
    .argument('[query]', '`info`, or a query for `hearsay agent --on` or `cluster.answer`')
    .argument('[payload]', 'query payload: text or JSON, at most 64 kB')
    .addOption(
      new Option('--tag <key=value...>', 'only members with all these tags').default([], 'any'),
    )
    .addOption(new Option('--node <member...>', 'only these members').default([], 'all'))
    .option('--timeout <seconds>', 'wait at most this long for answers', parseSeconds, 5)
    .option('--limit <answers>', 'stop after this many answers', integerBetween(1, 1_000_000))
    .addHelpText(
      'after',
      `
Exits once all members have replied. The exit code is 0 if every member with a
handler answered, 11 if none did (or every handler failed), and 12 if some
answered but others failed or timed out.

All daemons answer "info". An application answers only the names that it passes
to cluster.answer().

Examples:
  hearsay query info
  hearsay query disk --tag role=db --timeout 10
  hearsay query info --json | jq -r 'select(.type == "answer") | .value.version'`,
    )
    .action(async (given: string | undefined, payload: string | undefined, all: QueryFlags) => {
      const { name, flags } =
        given === undefined ? nameAmongFlags(all) : { name: given, flags: all };
      await withCluster(flags, async (client) => {
        const members = (await client.members()).map((member) => member.name);
        const missing = flags.node.filter((member) => !members.includes(member));
        if (missing.length > 0) {
          writeError(`no live member is named ${missing.join(' or ')}`);
        }
        const width = Math.max(...members.map(widthOf));
        const request = {
          name,
          ...(payload !== undefined && { payload: parseValue(payload, flags.as) }),
          ...(flags.tag.length > 0 && { tags: parseTags(flags.tag) }),
          ...(flags.node.length > 0 && { names: [...flags.node] }),
          timeoutMs: flags.timeout * 1000,
          ...(flags.limit !== undefined && { limit: flags.limit }),
        };
        const startMs = performance.now();
        for await (const notice of client.query(request)) {
          if (notice.type === 'summary') process.exitCode = queryExitCode(notice);
          const lines =
            notice.type === 'answer'
              ? answerLines(notice, width)
              : [summaryText(notice, performance.now() - startMs)];
          print(flags, notice, lines);
        }
      });
    });
}

/** `--tag` and `--node` take all words after them, also the name of the query. */
function nameAmongFlags(flags: QueryFlags): { readonly name: string; readonly flags: QueryFlags } {
  const { node, tag } = flags;
  const [lastNode, lastTag] = [node.at(-1), tag.at(-1)];
  if (lastTag !== undefined && tag.length > 1 && !lastTag.includes('=')) {
    return { name: lastTag, flags: { ...flags, tag: tag.slice(0, -1) } };
  }
  if (lastNode !== undefined && node.length === 2) {
    return { name: lastNode, flags: { ...flags, node: node.slice(0, -1) } };
  }
  const example = 'such as `hearsay query disk --node web-1 web-2`';
  throw new UsageError('BAD_OPTION', `query: put its name before the options, ${example}`);
}

function queryExitCode({ asked, answered, refused, why }: SummaryNotice): number {
  if (answered === 0) return ExitCode.NoAnswer;
  const isComplete = why === 'enough' || asked === answered + refused['no-handler'];
  return isComplete ? ExitCode.Ok : ExitCode.AnswersMissing;
}
