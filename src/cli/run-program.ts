/** Parses the command line, runs the command, and reports its errors. */
import { Command } from 'commander';
import { version } from '../live/version.ts';
import { writeError } from './output.ts';
import { repeatedFlagWarnings, watchRepeatedFlags } from './repeated-flags.ts';
import { reportError, usageText } from './report-error.ts';

export interface ProgramOptions {
  /** Name of the command on the command line. */
  readonly wanted: string | undefined;
  readonly run: (program: Command) => Promise<void>;
  /** Adds advice to an error about the command line. */
  readonly withHint?: (text: string, flags: string[]) => string;
  readonly translate?: (text: string) => string;
}

/** Calls `run` with a program that has no commands yet. Errors only set the exit code. */
export async function runProgram(options: ProgramOptions): Promise<void> {
  const { wanted, run, withHint = unchanged, translate = unchanged } = options;
  const flags = (): string[] => knownFlags(program, wanted);
  const program: Command = new Command('hearsay')
    .version(version)
    .exitOverride()
    .configureOutput({
      outputError: (text) => writeError(translate(withHint(usageText(text, flags()), flags()))),
    })
    .hook('preAction', (_, command) => {
      // An agent writes them to its log, which may be JSON.
      if (wanted !== 'agent') for (const text of repeatedFlagWarnings(command)) writeError(text);
    });
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (wanted === 'agent') return; // An agent does not need its readers.
    // A reader such as `head` may close its pipe early.
    if (error.code !== 'EPIPE') reportError(error, flags());
    process.exit();
  });
  process.stderr.on('error', () => {}); // The exit code still reports the failure.
  try {
    await run(program);
  } catch (error) {
    reportError(error, flags(), (text) => process.stderr.write(`hearsay: ${translate(text)}\n`));
  }
  // Unread lines, or a request to a frozen server, would keep the process running.
  if (wanted === 'agent' || wanted === 'lock' || wanted === 'serve')
    setTimeout(() => process.exit(), LAST_LINES_MS).unref();
}

/** Call it once the commands are registered. */
export async function runCommand(program: Command): Promise<void> {
  program.helpCommand('help [command]');
  watchRepeatedFlags(program);
  await program.parseAsync();
}

/** Returns the flags and arguments of the wanted command and its subcommands. */
function knownFlags(program: Command, wanted: string | undefined): string[] {
  const command = program.commands.find((one) => one.name() === wanted);
  const commands = command === undefined ? [] : [command, ...command.commands];
  return commands.flatMap(({ options, registeredArguments }) => [
    ...options.flatMap(({ long }) => long ?? []),
    ...registeredArguments.map((argument) => argument.name()),
  ]);
}

const unchanged = (text: string): string => text;
/** Time for the reader of an ended agent. */
const LAST_LINES_MS = 500;
