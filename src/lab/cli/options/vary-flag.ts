/** `--vary`, which takes a parameter of a sweep and its values. */
import { InvalidArgumentError, Option } from 'commander';
import { parseNumber, splitList } from '../../../core/setting-text.ts';
import { readList } from '../../basics/parameter.ts';
import { readSetting, type SweepParameter, type SweepValue } from '../../sweep/sweep-plan.ts';

export function varyOption(): Option {
  const help = 'a parameter and the values to try; repeatable';
  return new Option('--vary <name=values>', help).argParser(addParameter);
}

/** Parses `nodes=10,100` and adds it to the earlier ones. */
function addParameter(text: string, earlier: readonly SweepParameter[] = []): SweepParameter[] {
  const [written = '', ...rest] = text.split('=');
  // Errors write a path as `timeline[0].rate`.
  const name = written.trim().replaceAll(/\[(\d+)\]/g, '.$1');
  const items = splitList(rest.join('=').replaceAll('，', ','));
  if (name === '' || items.length === 0)
    throw new InvalidArgumentError('Expected a name and values, such as nodes=10,100.');
  const values = items.flatMap((item) =>
    /^\d.*\.\.\d/.test(item) ? readRange(name, item) : readSetting(name, item),
  );
  return [...earlier, { name, values: [...new Set(values)] }];
}

function readRange(name: string, text: string): SweepValue[] {
  const range = { help: '', advice: 'Use one unit in a range, as in 1%..5%:2%.', step: 1 };
  const last = text.split(/\.\.|:/)[1]!;
  const read = (item: string): SweepValue => readSetting(name, item);
  if (typeof read(last) === 'number') return readList({ ...range, read }, text);
  // These values keep their unit.
  const unit = last.replace(/^[\d.]+/, '');
  const numbers = readList({ ...range, read: parseNumber }, text.replaceAll(unit, ''));
  return numbers.map((number) => `${number}${unit}`);
}
