/** Finds values that a later flag replaces. The last one wins, but never silently. */
import type { Command, Option } from 'commander';

// Commands load this file, and an import would evaluate every lazy export of the module.
const { isDeepStrictEqual } = process.getBuiltinModule('node:util');

/** Options that have lost a value. */
const replaced = new WeakSet<Option>();

/** Covers the subcommands too. Call it after adding all options, and before parsing. */
export function watchRepeatedFlags(command: Command): void {
  // Variadic options keep all their values.
  for (const option of command.options.filter(({ variadic }) => !variadic)) {
    let before: unknown;
    // Runs after commander's own listener, and only for the command line.
    command.on(`option:${option.name()}`, () => {
      const value: unknown = command.getOptionValue(option.attributeName());
      if (before !== undefined && !contains(value, before)) replaced.add(option);
      before = value;
    });
  }
  for (const subcommand of command.commands) watchRepeatedFlags(subcommand);
}

/** Leaves out the values, because they may be secrets. */
export function repeatedFlagWarnings(command: Command): string[] {
  return command.options.filter((option) => replaced.has(option)).map(replacedText);
}

function replacedText({ flags, long }: Option): string {
  if (flags.includes('=')) return `${long} sets the same name twice: only the last value is used`;
  const advice = flags.includes(',…') ? '. To use several, separate them with commas' : '';
  return `${long} is repeated: only the last value is used${advice}`;
}

/** True if nothing of `before` is lost, as with an option that collects its values. */
function contains(value: unknown, before: unknown): boolean {
  if (typeof value !== 'object' || typeof before !== 'object') return Object.is(value, before);
  const items = itemsOf(value);
  return itemsOf(before).every((item) => items.some((other) => isDeepStrictEqual(item, other)));
}

function itemsOf(value: object | null): readonly unknown[] {
  return Array.isArray(value) ? value : Object.entries(value ?? {});
}
