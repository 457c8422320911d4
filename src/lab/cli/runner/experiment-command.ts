/** Makes a command of an experiment. */
import type { Command } from 'commander';
import { writeJson } from '../../../cli/output.ts';
import type { OwnDesign } from '../../own/own-design.ts';
import { cpuMs } from '../../pool/cpu-time.ts';
import type { PoolWork } from '../../pool/run-all.ts';
import { flatRows, isCpuMeasure, type Run } from '../../runner/experiment.ts';
import { refuse, type Parameter } from '../../basics/parameter.ts';
import { planExperiment, type PlannedRun } from '../../runner/plan.ts';
import { experimentWork } from '../../runner/work.ts';
import { optionNames } from '../../runner/common-settings.ts';
import { listOption, measureOption, warn } from '../options/flags.ts';
import type { ResultReport } from '../reports/html-report.ts';
import { addOwnDesign, ownPathOf, type OwnFlags } from '../own/own-flags.ts';
import { checkOutputFlags, printText, writeResultFiles } from './result-files.ts';
import { sentences } from '../text/results.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { experimentReport } from './experiment-report.ts';
import type { PlanHead } from './results-file.ts';
import { experimentRunId } from './run-id.ts';
import { addPlanFlags, runPlan, type PlanFlags } from './run-plan.ts';
import type { View } from './view.ts';

export function registerExperiment(sim: Command, name: string, view: View): void {
  const { measures, parameters } = view.experiment;
  const command = sim.command(name).description(view.description).addHelpText('after', view.help);
  command.optionsGroup('Settings (values can be lists such as 10,100 or ranges such as 1..5):');
  for (const [key, parameter] of Object.entries<Parameter>({ ...parameters }))
    command.addOption(listOption(key, parameter));
  const action = async (): Promise<void> => measure(command, view);
  addPlanFlags(command, measureOption(Object.keys(measures)), `${view.experiment.runs}`).action(
    action,
  );
  if ('design' in parameters && !(parameters.design as Parameter).isBuiltInOnly)
    addOwnDesign(command);
  view.extend?.(command, action);
}

async function measure(command: Command, view: View): Promise<void> {
  const { experiment } = view;
  const flags = command.opts<PlanFlags & OwnFlags>();
  checkOutputFlags(command, flags);
  const loaded = ownPathOf(command) ? await import('../own/loaded-design.ts') : undefined;
  const own = loaded?.ownDesign();
  const given = givenLists(command, Object.keys(experiment.parameters), own);
  if (isCpuMeasure(flags.measure ?? '') && !('cpu' in given)) refuse('measure: requires --cpu');
  const request = { name: command.name(), given, runs: flags.runs, seed: flags.seed };
  const { runs, varied, warnings } = planExperiment(experiment, request);
  // `--set` wins over a setting, so its column would be wrong.
  const columns = [...varied, ...(view.columns ?? []).filter((name) => name in given)];
  const { set = {} } = flags;
  const options = own ? optionNames(own.name) : {};
  const clash = columns.find((name) => (options[name] ?? name) in set);
  if (clash !== undefined) refuse(`set: use --${clash} here`);
  for (const warning of warnings) warn(warning);
  const head = { runs: runs.length, experiment: { ...request, varied } };
  const work: PoolWork<PlannedRun, Run> = {
    ...experimentWork(experiment, runs, { own, cpuMs }),
    ...(loaded && { isolate: loaded.withFreshFile }),
  };
  const ids = (): string[] => {
    const program = loaded?.ownProgram();
    return runs.map((run) => experimentRunId(run, program));
  };
  const rows = await runPlan(command, { head, work, runs, ids, rowOf: (run) => run });
  await printExperiment(command, view, head, rows);
}

/** Names the user's file as its results do, without the folder. */
function givenLists(command: Command, names: readonly string[], own?: OwnDesign): object {
  const named = (value: unknown): unknown => (value === ownPathOf(command) ? own?.name : value);
  return Object.fromEntries(
    names
      .filter((name) => command.getOptionValueSource(name) === 'cli')
      .map((name) => [name, [command.getOptionValue(name)].flat().map(named)]),
  );
}

/** @param remark says where the runs come from, if not from this release */
export async function printExperiment(
  command: Command,
  view: View,
  head: PlanHead,
  runs: readonly Run[],
  remark = '',
): Promise<void> {
  const { experiment, unwrap } = view;
  const flags = command.opts<PlanFlags>();
  const results = { ...head.experiment!, runs };
  const missing = head.runs - runs.length;
  const lack = missing > 0 ? SIM_TEXTS[flags.lang].sweep.missing(missing, head.runs) : '';
  const note = sentences([remark, lack]);
  let made: ResultReport | undefined;
  const report = (): ResultReport => (made ??= experimentReport(view, results, flags, note));
  if (flags.json === true) {
    const rows = experiment.json?.(results) ?? flatRows(results);
    const isBare = unwrap === 'always' || (unwrap && head.experiment!.runs === undefined);
    writeJson(isBare && rows.length === 1 && missing === 0 ? rows[0] : rows, 2);
  } else printText(flags, runs.length > 0 ? report().table : note);
  if (runs.length > 0 && (flags.csv ?? flags.chart ?? flags.report) !== undefined)
    await writeResultFiles(command, flags, experiment.csv?.(results) ?? flatRows(results), report);
}
