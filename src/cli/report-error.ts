import { CommanderError } from 'commander';
import { HearsayError } from '../core/index.ts';
import { ExitCode, exitCodeOf } from './exit-codes.ts';
import { printable } from '../core/printable.ts';
import { flagMeantBy, flagOf, kebabCase, withFlagNames } from './flag-names.ts';
import { describeError } from '../core/logger.ts';
import { withoutSecrets } from '../core/without-secrets.ts';

/**
 * Prints an error in one line and sets the exit code.
 *
 * @param flags flags of the command that failed
 * @param write writes the text and the code of the error
 */
export function reportError(
  error: unknown,
  flags: readonly string[],
  write: (text: string, code: string | undefined) => void = writeToStderr,
): void {
  if (error instanceof CommanderError) {
    // Commander has printed the message. Its exit code for wrong usage is 1.
    process.exitCode = error.exitCode === 0 ? ExitCode.Ok : ExitCode.Usage;
    return;
  }
  const known = error instanceof HearsayError;
  process.exitCode = exitCodeOf(known ? error.code : undefined);
  // Only unexpected errors are bugs and need a stack.
  const system = error instanceof Error && 'syscall' in error;
  const text =
    known || system ? printable(withFlags((error as Error).message, flags)) : describeError(error);
  write(withoutSecrets(text), known ? error.code : undefined);
}

function writeToStderr(text: string): void {
  process.stderr.write(`hearsay: ${text}\n`);
}

/** Returns a message of commander in one line, with the flag that an unknown option means. */
export function usageText(text: string, flags: readonly string[]): string {
  const line = withoutSecrets(text)
    .replace(/^error: /, '')
    .replace(/^(unknown option '--[\w-]+)=.*'/s, "$1'") // The value can be a password.
    .trim()
    .replaceAll('\n', ' ');
  const [, option = ''] = /^unknown option '--([\w-]+)'/.exec(line) ?? [];
  const flag = flagMeantBy(option) ?? '';
  return !flags.includes(flag) ? line : `${line.replace(/ \(Did.*/, '')} (Did you mean ${flag}?)`;
}

/** Replaces `bind: …` by `--bind: …`, if the command has this flag. */
function withFlags(text: string, flags: readonly string[]): string {
  const named = text.replaceAll(/(?<=^|; )(\w+)(?:\.[\w.]+)?(?=: )/g, (whole, option: string) => {
    const meant = [flagOf(option) ?? '', `--${kebabCase(whole.replace('.', '-'))}`];
    return meant.find((flag) => flags.includes(flag)) ?? whole;
  });
  return withFlagNames(named);
}
