/** Reads the value of `set`, `event` and `query`: text, JSON or the bytes of a file. */
import { Option, type Command } from 'commander';
import type { Content } from '../features/kit/content.ts';
import { parseValue, type ValueType } from '../agent/client/parse-value.ts';
import { decodeText, loadBytes } from '../live/files/text-file.ts';
import { UsageError } from '../core/index.ts';

export interface ValueFlags {
  readonly file?: string;
  readonly as?: ValueType;
}

/** The largest value, with room for another encoding. */
const FILE_BYTES_MAX = 64 * 2 ** 20;

export function addValueType(command: Command): Command {
  return command.addOption(
    new Option('--as <type>', 'value type (default: JSON if it round-trips unchanged)') //
      .choices(['text', 'json']),
  );
}

/**
 * Returns the value, or the content of `--file`.
 *
 * @throws UsageError BAD_OPTION
 */
export async function readValue(value: string | undefined, flags: ValueFlags): Promise<Content> {
  const { as, file } = flags;
  if (file === undefined) {
    if (value === undefined) throw new UsageError('BAD_OPTION', 'value: pass a value or --file');
    return parseValue(value, as);
  }
  if (value !== undefined) {
    throw new UsageError('BAD_OPTION', 'value: pass a value or --file, not both');
  }
  const bytes = await loadBytes(file, FILE_BYTES_MAX);
  return as === undefined ? bytes : parseValue(decodeText(bytes, file), as);
}
