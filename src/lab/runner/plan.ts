/** Turns a request into runs: every combination of its lists, with every seed. */
import { definedOnly } from '../../core/defined-only.ts';
import type { Row } from '../../core/table.ts';
import { combinations } from '../basics/combinations.ts';
import type { Experiment, Request, Run } from './experiment.ts';
import { refuse, type Parameter } from '../basics/parameter.ts';

export type PlannedRun = Omit<Run, 'result'> & { readonly name: string };

export interface Plan {
  readonly runs: readonly PlannedRun[];
  readonly varied: readonly string[];
  readonly warnings: readonly string[];
}

type AnyLists = Readonly<Record<string, readonly unknown[]>>;

/** @throws UsageError if any setting is invalid */
export function planExperiment(experiment: Experiment, request: Request): Plan {
  const { runs = experiment.runs, ...defaults } = experiment.defaults?.(request.given) ?? {};
  const chosen: AnyLists = { ...request.given, ...defaults };
  const entries = Object.entries<Parameter>({ ...experiment.parameters }).map(
    ([name, parameter]) => [name, chosen[name] ?? parameter.defaults] as const,
  );
  const lists = definedOnly(Object.fromEntries(entries)) as AnyLists;
  const seeds = seedsOf(request.seed, request.runs ?? runs);
  checkSize(Object.values(lists), seeds.length, SETTINGS_MAX);
  const completed = combinations(lists).map((one) => experiment.complete?.(one) ?? one) as Row[];
  // Settings that differ only in an ignored parameter run once.
  const all = [...new Map(completed.map((one) => [JSON.stringify(one), one])).values()];
  return {
    runs: all.flatMap((settings, i) =>
      seeds.map((seed, j) => ({ name: request.name, run: i * seeds.length + j, seed, settings })),
    ),
    varied: Object.keys(lists).filter(
      (name) => lists[name]!.length > 1 && all.some((one) => one[name] !== all[0]![name]),
    ),
    warnings: experiment.warnings?.(lists) ?? [],
  };
}

export function seedsOf(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, run) => first + run);
}

/** Refuses a plan that is too large, before it is built. */
export function checkSize(
  lists: readonly (readonly unknown[])[],
  seeds: number,
  settingsMax = RUNS_MAX - 1,
): void {
  const settings = lists.reduce((product, { length }) => product * length, 1);
  if (settings > settingsMax)
    refuse(`these lists produce ${settings} combinations, but the limit is ${settingsMax}`);
  if (settings * seeds > RUNS_MAX)
    refuse(`${settings} settings with ${seeds} seeds exceed the limit of ${RUNS_MAX} runs`);
}

/** Each setting is a row of the table. */
const SETTINGS_MAX = 10_000;
/** All results stay in memory. */
const RUNS_MAX = 1_000_000;
