import { Option, type Command } from 'commander';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { startsLikeJson } from '../../agent/client/parse-value.ts';
import { encodeContent } from '../../agent/control/control-content.ts';
import { HearsayError } from '../../core/index.ts';
import { parseTags } from '../../core/setting-text.ts';
import type { Content } from '../../features/kit/content.ts';
import type { ServiceStreamOptions } from '../../features/services/api/callers.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { ExitCode } from '../exit-codes.ts';
import { parseSeconds } from '../flags.ts';
import { tableColumns, writeContent, writeError, writeJson } from '../output.ts';
import { callLines } from '../text/call-text.ts';
import { readValue } from '../value.ts';

interface CallFlags extends ControlFlags {
  readonly file?: string;
  readonly as?: 'json' | 'text' | 'bytes';
  readonly timeout?: number;
  readonly idle?: number;
  readonly key?: string;
  readonly tag?: readonly string[];
}

export function registerCalls(program: Command): void {
  addClusterOptions(program.command('call'))
    .description('call a skill, and print its result or stream')
    .usage('<skill> [payload] [options]')
    .argument('<skill>', 'a name that was passed to `services.serve` or `hearsay serve`')
    .argument('[payload]', 'JSON or text, at most 1 MiB')
    .option('--file <path>', 'read the payload from this file, or - for stdin')
    .addOption(new Option('--as <type>', 'payload type').choices(['json', 'text', 'bytes']))
    .option('--timeout <seconds>', 'time for the wait and the whole call', parseSeconds)
    .option('--idle <seconds>', 'time for each item (default: 10, without --timeout)', parseSeconds)
    .option('--key <key>', 'calls with the same key go to the same instance')
    .option('--tag <key=value...>', 'only instances with these tags')
    .addHelpText('after', CALL_HELP)
    .action(async (skill: string, text: string | undefined, flags: CallFlags) => {
      const payload = await readPayload(text, flags);
      const [timeoutMs, idleMs] = [flags.timeout, flags.idle].map((s) => s && Math.ceil(s * 1000));
      const options = { timeoutMs, idleMs, key: flags.key, where: parseTags(flags.tag ?? []) };
      await withCluster(flags, async (client) => call(client, skill, payload, options, flags));
    });
  addClusterOptions(program.command('calls'))
    .description('list the calls that are waiting or running')
    .usage('[skill] [options]')
    .argument('[skill]', 'only the calls to this skill')
    .addHelpText('after', CALLS_HELP)
    .action(async (skill: string | undefined, flags: ControlFlags) => {
      await withCluster(flags, async (client) => {
        const report = await client.calls(skill);
        print(flags, report, callLines(report, tableColumns()));
      });
    });
}

/** Broken JSON is an error, because as text it would fail in the handler. */
async function readPayload(
  text: string | undefined,
  { as, file }: CallFlags,
): Promise<Content | undefined> {
  if (text === undefined && file === undefined) return undefined;
  const source = file === undefined ? {} : { file };
  if (as === 'bytes') return file === undefined ? Buffer.from(text!) : readValue(text, source);
  const type = as ?? (text === undefined || startsLikeJson(text) ? 'json' : undefined);
  return readValue(text, { ...source, ...(type && { as: type }) });
}

async function call(
  client: HearsayClient,
  skill: string,
  payload: Content | undefined,
  options: ServiceStreamOptions,
  flags: ControlFlags,
): Promise<void> {
  // A guest has to leave, or the handler would run until its caller is declared dead.
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort());
  try {
    for await (const item of client.call(skill, payload, { ...options, signal: stop.signal })) {
      if (flags.json === true) writeJson(encodeContent(item));
      else writeContent(item ?? null);
    }
  } catch (error) {
    if (!(error instanceof HearsayError)) throw error;
    const { data } = Object(error.cause) as { readonly data?: unknown };
    if (data !== undefined) writeError(`the error's data: ${JSON.stringify(data)}`);
    if (error.code !== 'NO_SUCH_MEMBER') throw error;
    writeError(`${error.message}; \`hearsay services\` lists the skills`);
    process.exitCode = ExitCode.Failed;
  }
}

const CALL_HELP = `
Waits for a free instance, like \`cluster.services.stream\`. Prints the result, or
each item of a stream, on its own line. Ctrl-C cancels the call. A payload that
starts with {, [ or ", or is in a file, must be valid JSON unless you pass --as.

Examples:
  hearsay call summarize '{"url":"https://example.com"}' --timeout 60
  hearsay call write 'a poem' --json | jq -j .value`;

const CALLS_HELP = `
Calls wait in their callers, so this asks every member, and names those that
didn't answer. It never shows payloads. A hung or cancelled call has ended for
its caller, but its handler still holds a slot.

Examples:
  hearsay calls
  hearsay calls summarize --json | jq '.calls[] | select(.runningMs > 5000)'`;
