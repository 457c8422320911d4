/** The flags, the plan and the runs of a scenario file, for `sim run`, `sweep` and `compare`. */
import { Option, type Command } from 'commander';
import { exitWithUsageError, parseMilliseconds } from '../../../cli/flags.ts';
import { writeError } from '../../../cli/output.ts';
import { memoryLimit } from '../../pool/memory.ts';
import { seedsOf } from '../../runner/plan.ts';
import { withinLimits } from '../../sweep/left-out.ts';
import { planSweep, type SweepParameter, type SweepPlan } from '../../sweep/sweep-plan.ts';
import { detailedRow, headOf, type SweepResults } from '../../sweep/sweep-results.ts';
import { measureOption } from '../options/flags.ts';
import { varyOption } from '../options/vary-flag.ts';
import { isolatedWork, ownDesign, ownProgram } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { OWN_SETTINGS, settingsApplier } from '../own/own-settings.ts';
import { checkMeasureNames } from '../reports/round-report.ts';
import { checkOutputFlags } from '../runner/result-files.ts';
import { scenarioRunId } from '../runner/run-id.ts';
import { addPlanFlags, runPlan, type PlanFlags } from '../runner/run-plan.ts';
import { shownMeasures } from '../text/measures.ts';
import { PROGRESS_TEXTS } from '../text/progress-texts.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { withOwnDesign, writtenIn } from './scenario-file.ts';
import { addScenarioFlags, scenarioLists, warnIfIgnored } from './scenario-flags.ts';

export const SWEEP_MEASURES = shownMeasures(SIM_TEXTS.en).map(({ key }) => key);

interface RunsOptions {
  readonly ownOptions?: readonly Option[];
  readonly seed?: Option;
}

export function addRunsFlags(command: Command, { ownOptions = [], seed }: RunsOptions): Command {
  addScenarioFlags(command).argument('[file]', 'a scenario in YAML or JSON');
  // A user's own measures are known only after the first run.
  const measure = measureOption(SWEEP_MEASURES).argParser(String);
  const runs = command.name() === 'compare' ? '3' : '5';
  addPlanFlags(command.addOption(varyOption()), measure, runs, seed);
  return addOwnDesign(command, ...ownOptions).optionsGroup('Runs:');
}

export function maxRunTimeOption(): Option {
  const help = 'leave out runs predicted to take longer';
  return new Option('--max-run-time <time>', help).argParser(parseMilliseconds);
}

/** Checks the flags, and returns what they set or vary. */
export function givenParameters(command: Command): SweepParameter[] {
  const flags = command.opts<PlanFlags & { vary?: SweepParameter[] }>();
  checkOutputFlags(command, flags);
  return [...(flags.vary ?? []), ...scenarioLists(command)];
}

/** Plans the runs of a scenario or a recorded run. If `--seed` has no value, the file's counts. */
export function planRuns(
  command: Command,
  data: object,
  parameters: readonly SweepParameter[],
): SweepPlan {
  const written: { readonly seed?: unknown } = writtenIn(data);
  const { runs = 5, seed = Number(written.seed ?? 1) } = command.opts<Partial<PlanFlags>>();
  const own = ownDesign();
  const names = parameters.flatMap(({ name }) =>
    name.replaceAll(/\b(set|config)\./g, '').split('+'),
  );
  const fixed =
    names
      .filter((name) => !(OWN_SETTINGS.includes(name) && command.getOptionValue(name)))
      .find((name) => Object.hasOwn(own?.options ?? {}, name)) ??
    (own?.topology && names.find((name) => name === 'topology'));
  if (fixed !== undefined)
    exitWithUsageError(command, '--vary', `another flag already sets ${fixed}`);
  const plan = planSweep({
    data: withOwnDesign(written),
    parameters: parameters.map(withOwnValue),
    seeds: seedsOf(seed, runs),
    own,
    apply: settingsApplier(command, own),
  });
  return feasiblePart(command, plan);
}

function feasiblePart(command: Command, plan: SweepPlan): SweepPlan {
  const { maxRunTime: ms = Infinity, shard } = command.opts<PlanFlags & { maxRunTime?: number }>();
  const { cost } = isolatedWork([]);
  // All shards must have the same plan, whatever the memory of their machines.
  const fitting = withinLimits(plan, { ms, bytes: shard ? Infinity : memoryLimit() }, cost);
  if (fitting.runs.length > 0) return fitting;
  const quick = withinLimits(plan, { ms, bytes: Infinity }, cost);
  if (quick.runs.length > 0) return quick; // The pool refuses these, and says what they need.
  return exitWithUsageError(
    command,
    '--max-run-time',
    'every run would take longer: raise the limit',
  );
}

/** Adds the file of `--design` to the designs that are compared. */
export function withOwnValue({ name, values }: SweepParameter): SweepParameter {
  const own = name === 'design' ? ownDesign() : undefined;
  return { name, values: own ? [own.name, ...values] : values };
}

/** Returns the finished runs, which are fewer than planned in a shard or after Ctrl-C. */
export async function runScenarios(command: Command, plan: SweepPlan): Promise<SweepResults> {
  const { lang, measure } = command.opts<PlanFlags>();
  const { missingCommands: missing, parameters, runs } = plan;
  if (missing.length > 0) writeError(PROGRESS_TEXTS[lang].leftOut(missing.join(', ')));
  if (plan.leftOut) writeError(PROGRESS_TEXTS[lang].skipping(plan.leftOut.length));
  const scenarios = runs.map(({ scenario }) => scenario);
  const names = parameters.map(({ name }) => name);
  warnIfIgnored(names, scenarios);
  if (!ownDesign()?.hasMeasure) checkMeasureNames([], names, measure);
  const head = headOf(plan);
  const rows = await runPlan(command, {
    head,
    work: isolatedWork(scenarios),
    runs: runs.map(({ scenario, settings }) => ({ seed: scenario.seed, settings })),
    ids() {
      const program = ownProgram();
      return scenarios.map((scenario) => scenarioRunId(scenario, program));
    },
    rowOf(result, i) {
      const row = detailedRow(runs[i]!, result);
      if (row.ownMeasures) checkMeasureNames(row.ownMeasures, names, measure);
      return row;
    },
  });
  return { head, rows };
}
