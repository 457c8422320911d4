/** Runs the experiments of `hearsay sim` from code. */
import { definedOnly } from '../../core/defined-only.ts';
import type { ConvergeRow, ConvergeSetting } from '../experiments/converge.ts';
import { EXPERIMENTS } from '../experiments/registry.ts';
import { EXAMPLES_ADVICE, isExample, type ExampleName } from '../own/examples.ts';
import { isOwnGoal, type Goal } from '../own/goal.ts';
import type { GossipModule, LabProgram } from '../own/gossip-program.ts';
import type { OwnDesign } from '../own/own-design.ts';
import { cpuMs } from '../pool/cpu-time.ts';
import type * as Pool from '../pool/run-all.ts';
import { flatRows, type Experiment, type Request, type Run } from '../runner/experiment.ts';
import {
  choice,
  readOption,
  refuse,
  RUNS,
  SEED,
  whole,
  type Parameter,
} from '../basics/parameter.ts';
import { planExperiment, seedsOf } from '../runner/plan.ts';
import { experimentWork, type Work } from '../runner/work.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { scenarioWork } from '../runner/scenario-work.ts';
import { COMPARED_DESIGNS, COMPARISON_DEFAULTS, planComparison } from '../sweep/compare-systems.ts';
import type { SweepValue } from '../sweep/sweep-plan.ts';
import { sweepRow, type SweepRow } from '../sweep/sweep-results.ts';
import {
  ignoredSettings,
  SCENARIO_PARAMETERS,
  type CommonSetting,
} from '../runner/common-settings.ts';
import { designOf, refuseUnknownOptions, warnOnce } from './options.ts';

type All = typeof EXPERIMENTS & {
  compare: Experiment<
    CommonSetting & { nodes: number; loss: number; latency: number; cpu: number },
    SweepRow
  >;
};
/** An agent function, a module from `import * as design`, or the name of an example. */
type CustomDesign = LabProgram | GossipModule<never> | ExampleName;
type OneOrMore<T> = T | readonly T[];
/** Hides the names of internal types, which a program's declarations couldn't refer to. */
type Fields<T> = T extends unknown ? { [K in keyof T]: T[K] } : never;

/** The command's flags, in camel case. Times are in milliseconds. */
export type ExperimentOptions<N extends keyof All> = {
  readonly runs?: number;
  readonly seed?: number;
  /** Number of threads. Default: one per core. */
  readonly workers?: number;
} & (All[N] extends Experiment<infer S, infer _R, unknown>
  ? { readonly [K in keyof S]?: OneOrMore<K extends 'design' ? S[K] | CustomDesign : S[K]> }
  : never);

/** A row of the `--json` output, including each setting that varies. */
export type ExperimentRow<N extends keyof All> =
  All[N] extends Experiment<infer S, infer _R, infer J>
    ? Fields<J & Partial<Omit<S, keyof J>>>
    : never;

type Lists = Readonly<Record<string, readonly SweepValue[]>>;

/**
 * Runs every combination of the options, and returns the rows of `hearsay sim NAME --json`.
 *
 * @example await experiment('converge', { nodes: [10, 100], fanout: [2, 3] })
 * @throws UsageError BAD_OPTION for an unknown option or a bad value, before anything runs
 */
export function experiment<N extends keyof All>(
  name: N,
  options?: ExperimentOptions<N>,
): Promise<ExperimentRow<N>[]>;
export async function experiment(name: keyof All, options: object = {}): Promise<unknown[]> {
  readOption('experiment', choice('', [...Object.keys(EXPERIMENTS), 'compare']), name);
  const declared: Experiment | undefined = name === 'compare' ? undefined : EXPERIMENTS[name];
  const { own, workers, ...read } = readOptions(
    { ...(declared?.parameters ?? SCENARIO_PARAMETERS) },
    options,
  );
  const given = name === 'converge' && own ? withGoal(read.given, own) : read.given;
  const request = { ...read, given, name };
  if (declared === undefined) return compare(request, own, workers);
  const { runs: planned, varied, warnings } = planExperiment(declared, request);
  for (const warning of warnings) warnOnce(warning);
  const runs = await runAll(experimentWork(declared, planned, { own, cpuMs }), workers);
  for (const option of own?.unreadOptions ?? [])
    warnOnce(`${own!.name} never reads the option ${option}`);
  if (runs.some(isDoneAtStart))
    warnOnce(`${own!.name}: done() is true in round 0, before any message has arrived`);
  const results = { given, varied, runs };
  return declared.json?.(results) ?? flatRows(results);
}

function withGoal(given: { readonly goal?: readonly Goal[] }, own: OwnDesign): object {
  const goal = own.chooseGoals(given.goal);
  if (goal.some(isOwnGoal)) return { ...given, goal };
  if (own.exportsDone && !given.goal)
    warnOnce(
      `${own.name}: done() is ignored: it requires state() and must read the world synchronously`,
    );
  return given;
}

function isDoneAtStart({ result, settings }: Run): boolean {
  const { goal, nodes } = settings as Partial<ConvergeSetting>;
  return goal === 'done' && nodes! > 1 && (result as ConvergeRow).rounds === 0;
}

function readOptions(
  parameters: Readonly<Record<string, Parameter>>,
  options: object,
): Omit<Request, 'name'> & { own: OwnDesign | undefined; workers: number | undefined } {
  refuseUnknownOptions(options, [...Object.keys(parameters), 'runs', 'seed', 'workers']);
  const { runs, seed = 1, workers, ...settings } = definedOnly(options as Record<string, unknown>);
  let own: OwnDesign | undefined;
  const given = Object.entries(settings).map(([name, values]) => {
    const list = [...new Set([values].flat())].map((value) => {
      const parameter = parameters[name]!;
      if (name !== 'design') return readOption(name, parameter, value);
      const { advice, isBuiltInOnly } = parameter;
      if (Object(value) !== value && !isExample(value))
        return readOption(
          name,
          isBuiltInOnly ? parameter : { ...parameter, advice: `${advice} ${EXAMPLES_ADVICE}` },
          value,
        );
      if (isBuiltInOnly) refuse(`design: ${advice}`);
      if (own !== undefined) refuse('design: pass one function at a time');
      return (own = designOf(value as GossipModule)).name;
    });
    return list.length > 0 ? ([name, list] as const) : refuse(`${name}: the list is empty`);
  });
  return {
    given: Object.fromEntries(given),
    runs: runs === undefined ? runs : readOption('runs', RUNS, runs),
    seed: readOption('seed', SEED, seed),
    workers: workers === undefined ? workers : readOption('workers', whole('', [1, 1024]), workers),
    own,
  };
}

async function compare(request: Request, own?: OwnDesign, workers?: number): Promise<SweepRow[]> {
  const lists: Lists = {
    design: COMPARED_DESIGNS,
    nodes: COMPARISON_DEFAULTS.nodes,
    ...request.given,
  };
  const { design, nodes, ...more } = lists;
  for (const warning of ignoredSettings(lists)) warnOnce(warning);
  own?.requireMembers();
  const { runs } = planComparison({
    own,
    designs: design!,
    sizes: nodes!,
    seeds: seedsOf(request.seed, request.runs ?? COMPARISON_DEFAULTS.runs),
    parameters: Object.entries(more).map(([name, values]) => ({ name, values })),
  });
  const scenarios = runs.map(({ scenario }) => scenario);
  const designs = { ...SCENARIO_DESIGNS, ...(own && { [own.name]: own }) };
  const results = await runAll(scenarioWork(scenarios, designs), workers);
  return results.map((result, i) => sweepRow(runs[i]!, result));
}

async function runAll<I, R>(work: Work<I, R>, workers: number | undefined): Promise<R[]> {
  return loadPool()?.runAll(work, { workers }) ?? work.inputs.map(work.run);
}

/**
 * Workers need Node.js and the files of the package. Bundlers cannot follow this import, so
 * `hearsay/lab` also works in a bundle, on one thread.
 */
function loadPool(): typeof Pool | undefined {
  try {
    const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
    return load('../lab/pool/run-all.js') as typeof Pool; // This code is in bundle/entries/.
  } catch {
    return undefined;
  }
}
