import { Command } from 'commander';
import { expect, test } from 'vitest';
import { nodesOption } from '../lab/cli/options/flags.ts';
import { addOwnFlags } from '../lab/cli/own/own-flags.ts';
import { repeatedFlagWarnings, watchRepeatedFlags } from './repeated-flags.ts';

function warnings(line: string): string[] {
  const program = new Command();
  const command = addOwnFlags(program.command('group').command('run'))
    .addOption(nodesOption('sizes'))
    .option('--password <text>', '', 'default')
    .option('--tag <key=value...>')
    .option('--remove <key>', '', (key: string, keys?: string[]) => [...(keys ?? []), key])
    .option('--json');
  watchRepeatedFlags(program);
  program.parse(['group', 'run', ...line.split(' ')], { from: 'user' });
  return repeatedFlagWarnings(command);
}

test.for<[string, RegExp]>([
  ['--password one --password two', /^--password (?!.*(one|two))/],
  ['--nodes 10 --nodes 100', /^--nodes .*commas/],
  ['--set a=1 --set a=2', /^--set /],
])('%s loses a value, and warns once', ([line, text]) => {
  expect(warnings(line)).toEqual([expect.stringMatching(text)]);
});

test.for([
  '--password one',
  '--password one --password one --json --json',
  '--nodes 10 --nodes 10,100',
  '--set a=1 --set b=2',
  '--remove a --remove b',
  '--tag role=web --tag zone=a --tag role=web',
])('%s loses nothing', (line) => {
  expect(warnings(line)).toEqual([]);
});
