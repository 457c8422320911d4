import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import type { ClusterStatus } from '../../agent/client/status/cluster-status.ts';
import { HearsayError } from '../../core/index.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { expectOption, type ExpectFlags } from '../control/expect-option.ts';
import { reportMissing } from '../control/left-out.ts';
import { ExitCode, exitOnSignals } from '../exit-codes.ts';
import { parseSeconds } from '../flags.ts';
import { canRedraw, terminalColumns, writeError, writeLines } from '../output.ts';
import { languageOption, type Language } from '../text/language.ts';
import { span } from '../text/paint.ts';
import { Screen } from '../text/screen.ts';
import { statusLines } from '../text/status-text.ts';
import { wrap } from '../text/width.ts';

interface StatusFlags extends ControlFlags, ExpectFlags {
  /** In seconds. */
  readonly recent?: number;
  readonly watch?: boolean;
  readonly lang: Language;
}

export function registerStatus(program: Command): void {
  addClusterOptions(program.command('status'))
    .description('summarize what is wrong with the cluster, on one screen')
    .option(
      '--recent <time>',
      'how long a failure affects the verdict, in seconds or with a unit (default: 15m)',
      parseSeconds,
    )
    .addOption(expectOption())
    .option('--watch', 'keep updating until Ctrl-C')
    .addOption(languageOption())
    .addHelpText('after', HELP)
    .action(async (flags: StatusFlags) => {
      await withCluster(flags, async (client) => {
        const deadline = setTimeout(giveUp, GIVE_UP_MS);
        const status = await readStatus(client, flags).finally(() => clearTimeout(deadline));
        if (flags.watch === true) return watchStatus(client, flags, status);
        printStatus(status, flags);
        if (flags.json === true) await reportMissing(client);
      });
    });
}

/** A frozen agent still accepts connections, so the request would wait forever. */
function giveUp(): never {
  writeError(`no answer after ${GIVE_UP_MS / 1000} s: the daemon may be frozen, so try another`);
  return process.exit(ExitCode.NoAgent);
}

async function readStatus(client: HearsayClient, flags: StatusFlags): Promise<ClusterStatus> {
  const { expect, recent } = flags;
  return client.status({ expect, recentMs: recent && recent * 1000 });
}

function printStatus(status: ClusterStatus, flags: StatusFlags): void {
  const rows = Math.max(ROWS_MIN, process.stdout.rows ?? 0) - PROMPT_ROWS;
  const columns = terminalColumns();
  print(flags, status, statusLines(status, { language: flags.lang, rows, columns }));
}

/** A summary, or the reason why there is none. */
type Answer = ClusterStatus | string;

interface Display {
  show(answer: Answer): void;
  close?(): void;
}

/** Rejects if the agent refuses, for example after a change of its tokens. */
async function watchStatus(
  client: HearsayClient,
  flags: StatusFlags,
  first: Answer,
): Promise<never> {
  const display = flags.json !== true && canRedraw() ? onScreen(flags) : onChange(flags);
  const showProblem = (why: string): void => display.show(`status unknown, retrying: ${why}`);
  exitOnSignals();
  display.show(first);
  for (;;) {
    await sleep(REFRESH_MS);
    const overdue = setTimeout(showProblem, OVERDUE_MS, 'the daemon is not responding').unref();
    try {
      display.show(await readStatus(client, flags));
    } catch (error) {
      if (error instanceof HearsayError && error.code === 'NO_AGENT') showProblem(error.message);
      else {
        display.close?.();
        throw error;
      }
    } finally {
      clearTimeout(overdue);
    }
  }
}

function onScreen({ lang: language }: StatusFlags): Display {
  let shown: Answer = '';
  const screen = new Screen(process.stdout, process.env, (rows, columns) =>
    typeof shown === 'string'
      ? wrap(shown, columns).map((text) => [span(text, 'bad')])
      : statusLines(shown, { language, rows, columns }),
  );
  process.once('exit', () => screen.close());
  screen.open();
  return {
    show(answer) {
      shown = answer;
      screen.draw();
    },
    close: () => screen.close(),
  };
}

/** Prints a summary only if more than its times have changed. */
function onChange(flags: StatusFlags): Display {
  let last: string | undefined;
  return {
    show(answer) {
      const state = JSON.stringify(answer, (key, value: unknown) =>
        key.endsWith('Ms') ? 0 : value,
      );
      if (state === last) return;
      last = state;
      if (typeof answer === 'string') return writeError(answer);
      if (flags.json !== true) writeLines(['', new Date().toISOString()]);
      printStatus(answer, flags);
    },
  };
}

/** After this long, a frozen agent's last summary would be misleading. */
const OVERDUE_MS = 5000;
/** Far longer than an agent with 10,000 members needs. */
const GIVE_UP_MS = 15_000;
const REFRESH_MS = 1000;
/** The height of a standard terminal. */
const ROWS_MIN = 24;
/** The command and the next prompt. */
const PROMPT_ROWS = 2;

const HELP = `
Shows which members failed and which tags they have in common, which services
lost instances, and which members keep failing. It also reports unreachable
seeds, missing processes and blocked locks. Older failures are only counted.
Without --recent, they stay a warning if a third of a role is down, or most
members with some tag.

Only you know what should be running. Below a minimum from --expect, the
verdict is failing. At or above it, older failures in that group are ignored.

Exits with 0 whenever it gets an answer. In scripts, check "verdict" in the
JSON: ok, warning, failing, cut-off or not-joined.

Examples:
  hearsay status
  hearsay status --recent 2h
  hearsay status --expect 3 --expect role=db:1
  test "$(hearsay status --expect 3 --json | jq -r .verdict)" = ok`;
