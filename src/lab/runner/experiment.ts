/** What an experiment declares. The runner adds lists, seeds, workers, tables, charts and files. */
import type { Row } from '../../core/table.ts';
import type { OwnDesign } from '../own/own-design.ts';
import type { Prediction } from '../studies/rumor/theory.ts';
import type { Parameter } from '../basics/parameter.ts';
import type { RunCost } from './run-cost.ts';

/** `S` is a setting, with one value per parameter. `R` is a run's result, and `J` a JSON row. */
export interface Experiment<S = object, R = unknown, J = R extends readonly (infer I)[] ? I : R> {
  /** The last parameter changes fastest. */
  readonly parameters: { readonly [K in keyof S]-?: Parameter<NonNullable<S[K]>> };
  /** Default number of seeds. */
  readonly runs: number;
  /** The measures with their decimal places, the most important first. */
  readonly measures: Readonly<Record<string, number>>;
  /** Must be pure, and return plain JSON. */
  run(setting: S & { readonly seed: number }, host: ExperimentHost): R;
  cost(setting: S): RunCost;

  /** Defaults that depend on other options, or on what becomes of the results. */
  defaults?(given: Lists<S>): Lists<S> & { readonly runs?: number };
  /** Checks a setting and fills in what follows from it, before anything runs. */
  complete?(setting: S): S;
  warnings?(lists: Lists<S>): string[];
  /** For runs with a time limit. The runner adds it to each row of the result, and reports it. */
  ending?(result: R, setting: S): Ending;
  /** Takes samples of the measures from a result. Default: the result is one sample. */
  samples?(result: R): readonly Row[];
  /** Fields that tell the samples of one run apart. */
  readonly by?: readonly string[];
  /** Predicts measures. Some formulas use other measures of the same run. */
  theory?(setting: S, result: R): Readonly<Record<string, Prediction | undefined>>;
  /** Default for both: the results, each after the settings that vary. */
  json?(results: Results<S, R>): J[];
  csv?(results: Results<S, R>): Row[];
  /** True if it measures CPU time, so that runs must not overlap. */
  readonly isTimed?: boolean;
}

/** True for a measure that only runs with `--cpu` have. */
export function isCpuMeasure(key: string): boolean {
  return key.startsWith('cpuMsPerNode');
}

/** In place of decimal places, it asks for four significant digits. */
export const ANY_SCALE = -1;

/** How long a run observed, in simulated time or in rounds, and why it stopped. */
export interface Ending {
  readonly observedMs?: number;
  readonly observedRounds?: number;
  /** False if the time limit came before what the run was waiting for. */
  readonly finished: boolean;
  /** True if it stopped for a reason that a longer time limit doesn't change. */
  readonly isCutShort?: boolean;
}

/** What a run cannot get from its setting. */
export interface ExperimentHost {
  readonly own?: OwnDesign | undefined;
  /** CPU time of the process so far. */
  cpuMs(): number;
}

export type Lists<S> = { readonly [K in keyof S]?: readonly NonNullable<S[K]>[] };

/** What the user asked for. */
export interface Request<S = object> {
  readonly name: string;
  readonly given: Lists<S>;
  readonly runs?: number | undefined;
  readonly seed: number;
}

export interface Run<S = object, R = unknown> {
  /** Position in the plan. */
  readonly run: number;
  readonly seed: number;
  readonly settings: S;
  readonly result: R;
}

export interface Results<S = object, R = unknown> {
  readonly given: Lists<S>;
  /** Names of the parameters that have several values. */
  readonly varied: readonly string[];
  readonly runs: readonly Run<S, R>[];
}

export function flatRows({ runs, varied }: Results): Row[] {
  return runs.flatMap(({ result, settings }) =>
    [result as Row].flat().map((row) => ({ ...pick(settings, varied), ...row })),
  );
}

export function bySetting<T extends { readonly settings: unknown }>(runs: readonly T[]): T[][] {
  return [...Map.groupBy(runs, ({ settings }) => JSON.stringify(settings)).values()];
}

/** A missing field becomes null. */
export function pick(fields: object, names: readonly string[]): Row {
  return Object.fromEntries(names.map((name) => [name, (fields as Row)[name] ?? null]));
}
