/** Parsers of arguments and options. Errors are printed in one line and end with exit code 2. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { printable } from '../core/printable.ts';
import { parseDuration, parseShare } from '../core/setting-text.ts';
import { ExitCode } from './exit-codes.ts';

/** Ends the program because options contradict each other. */
export function exitWithUsageError(command: Command, what: string, why: string): never {
  const options = { exitCode: ExitCode.Usage, code: 'hearsay.usage' };
  return command.error(`error: ${what}: ${printable(why)}`, options);
}

/** An option that the environment can also give: `--data-dir` as `HEARSAY_DATA_DIR`. */
export function variableOption(flags: string, description: string): Option {
  const option = new Option(flags, description);
  return option.env(`HEARSAY_${option.name().replaceAll('-', '_').toUpperCase()}`);
}

/** Returns a parser of whole numbers from `low` to `high`. */
export function integerBetween(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = /^[0-9]+$/.test(text) ? Number(text) : Number.NaN;
    if (value >= low && value <= high) return value;
    throw new InvalidArgumentError(`Expected a whole number from ${low} to ${high}.`);
  };
}

/** Parses a fraction from 0 to below 1, also as `5%`. */
export function parseFraction(text: string): number {
  const value = parseShare(text) ?? Number.NaN;
  if (value >= 0 && value < 1) return value;
  throw new InvalidArgumentError('Expected at least 0 and less than 1, such as 0.05 or 5%.');
}

/** Parses `20ms`, `0.5s`, or a number of milliseconds. */
export function parseMilliseconds(text: string): number {
  const value = parseDuration(text) ?? Number.NaN;
  if (value >= 0) return value;
  throw new InvalidArgumentError('Expected a duration such as 20ms or 0.5s.');
}

/** Parses a number of seconds, or a time such as `500ms` or `2min`. Returns seconds. */
export function parseSeconds(text: string): number {
  const value = (parseDuration(text, 's') ?? Number.NaN) / 1000;
  if (value > 0 && value <= 86_400) return value;
  throw new InvalidArgumentError(
    'Expected seconds (above 0, up to 86400) or a duration such as 2min.',
  );
}
