/** The `--expect` option of `status` and `dashboard`. */
import { Option } from 'commander';
import { parseMinimums } from '../../agent/client/status/minimums.ts';

export interface ExpectFlags {
  readonly expect?: readonly string[];
}

/** Refuses a bad value before the command connects. */
export function expectOption(): Option {
  return new Option(
    '--expect <minimum>',
    'how many members should be running, such as 3 or role=db:1; repeatable',
  ).argParser((text: string, before: readonly string[] | undefined) => {
    const texts = [...(before ?? []), text];
    parseMinimums(texts, '--expect');
    return texts;
  });
}
