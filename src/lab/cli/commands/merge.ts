import type { Command } from 'commander';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { writeError } from '../../../cli/output.ts';
import type { Run } from '../../runner/experiment.ts';
import type { SweepResults, SweepRow } from '../../sweep/sweep-results.ts';
import { VIEWS } from '../experiments/views.ts';
import { addOutputFlags, checkOutputFlags } from '../runner/result-files.ts';
import { printExperiment } from '../runner/experiment-command.ts';
import { readResults, warnIfMisnamed, warnIfMixed, writeResults } from '../runner/results-file.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { printSweep, SWEEP_MEASURES } from './sweep.ts';

export function registerMerge(sim: Command): void {
  const command = addOutputFlags(sim.command('merge'))
    .argument('<files...>', 'files written by --out')
    .description('show saved results, or merge their shards')
    .option('--out <file>', 'write all results to one file')
    .option('--measure <name>', 'main metric for the table and chart')
    .option('--json', 'print JSON')
    .addHelpText('after', '\nExample:\n  hearsay sim merge part-*.jsonl --report sweep.html')
    .action(async (files: readonly string[], flags: PlanFlags) => {
      checkOutputFlags(command, flags);
      const merged = await readResults(files);
      if (merged === undefined)
        return exitWithUsageError(command, 'files', 'they contain no results yet');
      const name = merged.head.experiment?.name;
      if (name !== undefined && !Object.hasOwn(VIEWS, name))
        exitWithUsageError(command, 'files', `unknown experiment "${name}"`);
      const view =
        name === undefined ? undefined : (await VIEWS[name as keyof typeof VIEWS]()).view;
      const own = merged.rows.find((row) => 'ownMeasures' in row) as SweepRow | undefined;
      const measures = view
        ? Object.keys(view.experiment.measures)
        : [...(own?.ownMeasures ?? []), ...SWEEP_MEASURES];
      if (flags.measure !== undefined && !measures.includes(flags.measure))
        exitWithUsageError(command, '--measure', `choose one of ${measures.join(', ')}`);
      if (flags.out !== undefined) {
        warnIfMisnamed(flags.out, flags.lang);
        writeResults(flags.out, merged);
      }
      warnIfMixed(merged.releases, flags.lang);
      const missing = merged.head.runs - merged.rows.length;
      if (missing > 0) writeError(SIM_TEXTS[flags.lang].sweep.missing(missing, merged.head.runs));
      return view
        ? printExperiment(command, view, merged.head, merged.rows as Run[])
        : printSweep(command, { head: merged.head, rows: merged.rows } as SweepResults);
    });
}
