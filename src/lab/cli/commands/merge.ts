import type { Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { writeError } from '../../../cli/output.ts';
import { version } from '../../../live/version.ts';
import type { Run } from '../../runner/experiment.ts';
import type { SweepResults, SweepRow } from '../../sweep/sweep-results.ts';
import { VIEWS } from '../experiments/views.ts';
import { addOutputFlags, checkOutputFlags } from '../runner/result-files.ts';
import { printExperiment } from '../runner/experiment-command.ts';
import { mergeSections, writeMerged, type Merged } from '../runner/merge-results.ts';
import { FORMAT, readResults, releaseOf, warnIfMisnamed } from '../runner/results-file.ts';
import type { PlanFlags } from '../runner/run-plan.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { SWEEP_MEASURES } from '../scenario/scenario-runs.ts';
import { printSweep } from './sweep.ts';

const HELP = `
Exits with code 1 if runs are missing, and names their shards.

Example:
  hearsay sim merge part-*.jsonl --report sweep.html`;

export function registerMerge(sim: Command): void {
  const command = addOutputFlags(sim.command('merge'))
    .argument('<files...>', 'files written by --out')
    .description('show saved results, or merge their shards')
    .option('--out <file>', 'write all results to one file')
    .option('--measure <name>', 'main metric for the table and chart')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (files: readonly string[]) => merge(command, files));
}

async function merge(command: Command, paths: readonly string[]): Promise<void> {
  const flags = command.opts<PlanFlags>();
  const texts = PROGRESS_TEXTS[flags.lang];
  checkOutputFlags(command, flags);
  const files = [];
  for (const path of paths) files.push(await readResults(path));
  const cutOff = files.flatMap((file) => file.cutOff ?? []);
  for (const place of cutOff) writeError(texts.cutOff(place));
  const sections = files.flatMap((file) => file.sections);
  if (sections.length === 0) exitWithUsageError(command, 'files', 'they contain no results yet');
  const merged = mergeSections(sections);
  const { head } = merged;
  const rows = merged.runs.map(({ row }) => row);
  const name = head.experiment?.name;
  if (name !== undefined && !Object.hasOwn(VIEWS, name))
    exitWithUsageError(command, 'files', `unknown experiment "${name}"`);
  const view = name === undefined ? undefined : (await VIEWS[name as keyof typeof VIEWS]()).view;
  const own = rows.find((row) => 'ownMeasures' in row) as SweepRow | undefined;
  const measures = view
    ? Object.keys(view.experiment.measures)
    : [...(own?.ownMeasures ?? []), ...SWEEP_MEASURES];
  if (flags.measure !== undefined && !measures.includes(flags.measure))
    exitWithUsageError(command, '--measure', `choose one of ${measures.join(', ')}`);
  if (flags.out !== undefined) {
    warnIfMisnamed(flags.out, flags.lang);
    await writeMerged(flags.out, merged, sections);
  }
  const isCurrent = head.version === FORMAT.version && releaseOf(head) === version;
  const remark = isCurrent || rows.length === 0 ? '' : texts.measuredBy(head.releases);
  const problems = [remark, ...missingTexts(merged, flags)].filter(Boolean);
  for (const problem of problems) writeError(problem);
  if (rows.length < head.runs || cutOff.length > 0) process.exitCode = ExitCode.Failed;
  return view
    ? printExperiment(command, view, head, rows as Run[], remark)
    : printSweep(command, { head, rows } as unknown as SweepResults, remark);
}

function missingTexts({ head, missingShards, runs }: Merged, { lang }: PlanFlags): string[] {
  if (runs.length === head.runs) return [];
  const shards = missingShards.map((number) => `${number}/${head.shards!.count}`);
  return [
    SIM_TEXTS[lang].sweep.missing(head.runs - runs.length, head.runs),
    shards.length > 0 ? PROGRESS_TEXTS[lang].missingShards(shards) : '',
  ];
}
