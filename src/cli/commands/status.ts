import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import type { ClusterStatus } from '../../agent/client/status/cluster-status.ts';
import { HearsayError } from '../../core/index.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { reportMissing } from '../control/left-out.ts';
import { exitOnSignals } from '../exit-codes.ts';
import { parseSeconds } from '../flags.ts';
import { canRedraw, terminalColumns, writeError } from '../output.ts';
import { languageOption, type Language } from '../text/language.ts';
import { span } from '../text/paint.ts';
import { Screen } from '../text/screen.ts';
import { statusLines } from '../text/status-text.ts';
import { wrap } from '../text/width.ts';

interface StatusFlags extends ControlFlags {
  /** In seconds. */
  readonly recent?: number;
  readonly watch?: boolean;
  readonly lang: Language;
}

export function registerStatus(program: Command): void {
  addClusterOptions(program.command('status'))
    .description('summarize what is wrong with the cluster, on one screen')
    .option('--recent <time>', 'how long failures decide the verdict (default: 15m)', parseSeconds)
    .option('--watch', 'keep updating until Ctrl-C')
    .addOption(languageOption())
    .addHelpText('after', HELP)
    .action(async (flags: StatusFlags) => {
      await withCluster(flags, async (client) => {
        if (flags.watch === true) return watchStatus(client, flags);
        printStatus(await readStatus(client, flags), flags);
        await reportMissing(client);
      });
    });
}

async function readStatus(client: HearsayClient, { recent }: StatusFlags): Promise<ClusterStatus> {
  return client.status({ recentMs: recent && recent * 1000 });
}

function printStatus(status: ClusterStatus, flags: StatusFlags): void {
  const rows = Math.max(ROWS_MIN, process.stdout.rows ?? 0) - PROMPT_ROWS;
  const columns = terminalColumns();
  print(flags, status, statusLines(status, { language: flags.lang, rows, columns }));
}

/** An error means that the agent is unreachable. */
type Show = (answer: ClusterStatus | Error) => void;

/** Rejects if no agent answers at the start, or if it refuses later. */
async function watchStatus(client: HearsayClient, flags: StatusFlags): Promise<never> {
  let answer: ClusterStatus | Error = await readStatus(client, flags);
  const screen = new Screen(process.stdout, process.env, (rows, columns) =>
    answer instanceof Error
      ? wrap(retryText(answer), columns).map((text) => [span(text, 'bad')])
      : statusLines(answer, { language: flags.lang, rows, columns }),
  );
  const isOnScreen = flags.json !== true && canRedraw();
  const show: Show = isOnScreen ? () => screen.draw() : changePrinter(flags);
  exitOnSignals();
  process.once('exit', () => screen.close());
  if (isOnScreen) screen.open();
  for (;;) {
    show(answer);
    await sleep(REFRESH_MS);
    answer = await readStatus(client, flags).catch((error: unknown) => {
      if (error instanceof HearsayError && error.code === 'NO_AGENT') return error;
      screen.close();
      throw error;
    });
  }
}

/** Prints a summary only if more than its times have changed. */
function changePrinter(flags: StatusFlags): Show {
  let last: string | undefined;
  return (answer) => {
    const state = JSON.stringify(answer, (key, value: unknown) => (key.endsWith('Ms') ? 0 : value));
    if (state === last) return;
    last = state;
    if (answer instanceof Error) return writeError(retryText(answer));
    if (flags.json !== true) print(flags, undefined, ['', new Date().toISOString()]);
    printStatus(answer, flags);
  };
}

function retryText({ message }: Error): string {
  return `status unknown, retrying: ${message}`;
}

const REFRESH_MS = 1000;
/** The height of a standard terminal. */
const ROWS_MIN = 24;
/** The command and the next prompt. */
const PROMPT_ROWS = 2;

const HELP = `
Shows which members failed and which tags they have in common, which services
lost instances, and who keeps failing. Older failures are only counted, and
members that left cleanly are not a problem.

Exits with 0 whenever it gets an answer. In scripts, check "verdict" in the
JSON: ok, warning, failing, cut-off or not-joined.

Examples:
  hearsay status
  hearsay status --recent 2h
  hearsay status --json | jq -e '.verdict == "ok"'`;
