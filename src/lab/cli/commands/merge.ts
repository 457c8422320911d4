import type { Command } from 'commander';
import { addOutputFlags, checkOutputFlags } from '../result-files.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { createSweepFile, readSweepFiles } from '../sweep-file.ts';
import { measureOption, printSweep, type SweepOutputFlags } from './sweep.ts';

interface MergeFlags extends SweepOutputFlags {
  readonly out?: string;
}

export function registerMerge(sim: Command): void {
  const command = addOutputFlags(sim.command('merge'))
    .argument('<files...>', 'results of hearsay sim sweep --shard … --out')
    .description('join the parts of a sweep')
    .option('--out <file>', 'write all results to one file')
    .addOption(measureOption())
    .option('--json', 'print JSON: an array with one object for each run')
    .addHelpText('after', '\nExample:\n  hearsay sim merge part-*.jsonl --report sweep.html')
    .action(async (files: readonly string[], flags: MergeFlags) => {
      checkOutputFlags(command, flags);
      const merged = await readSweepFiles(files);
      if (merged === undefined) return exitWithUsageError(command, 'files', 'no results yet');
      if (flags.out !== undefined) createSweepFile(flags.out, merged);
      return printSweep(command, merged, flags);
    });
}
