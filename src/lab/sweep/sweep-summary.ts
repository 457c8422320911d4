import { bySetting } from '../runner/experiment.ts';
import { isPartial, kindTimedBy } from '../measures/change-counts.ts';
import type { Measures } from '../scenario/measure-scenario.ts';
import { confidenceOf, deviation, mean } from '../basics/statistics.ts';
import type { SweepParameter, SweepValue } from './sweep-plan.ts';

/** The measures of one run, and the settings it ran with. */
export interface SettingResult {
  readonly settings: Readonly<Record<string, SweepValue>>;
  readonly measures: Measures;
}

/** Mean and deviation of one measure for one combination of the parameters. */
export interface SettingSummary {
  readonly settings: Readonly<Record<string, SweepValue>>;
  /** Number of runs that have a value. */
  readonly found: number;
  readonly runs: number;
  readonly mean: number;
  readonly deviation: number;
  /** Half-width of the 95 % confidence interval of the mean; NaN for fewer than two values. */
  readonly confidence: number;
  /** True if the mean is a lower bound, because some changes didn't finish. */
  readonly isBound?: boolean;
}

/** Summarizes a measure for each combination, in the order of the rows. */
export function summarize(rows: readonly SettingResult[], measure: string): SettingSummary[] {
  return bySetting(rows).map((group) => {
    const values = group.map(({ measures }) => measures[measure] ?? null);
    const found = values.filter((value) => value !== null);
    return {
      settings: group[0]!.settings,
      found: found.length,
      runs: group.length,
      mean: mean(found),
      deviation: deviation(found),
      confidence: confidenceOf(measure, found),
      ...(isBound(group, measure) && { isBound: true }),
    };
  });
}

/** The values of a measure in the runs that have one. */
export function valuesOf(rows: readonly Pick<SettingResult, 'measures'>[], key: string): number[] {
  return rows.flatMap(({ measures }) => measures[key] ?? []);
}

/** True if a run gives this time although some of its changes didn't finish. */
export function isBound(rows: readonly Pick<SettingResult, 'measures'>[], key: string): boolean {
  const kind = kindTimedBy(key);
  return rows.some(({ measures }) => measures[key] !== null && isPartial(kind, measures));
}

type Settings = readonly Pick<SettingResult, 'settings'>[];

/** The settings that differ between rows, with their values. */
export function dimensionsOf(rows: Settings): SweepParameter[] {
  return Object.keys(rows[0]?.settings ?? {})
    .map((name) => ({ name, values: [...new Set(rows.map(({ settings }) => settings[name]!))] }))
    .filter(({ values }) => values.length > 1);
}

/** The numeric setting with the most values. Of equals, the one with the largest values. */
export function xAxisOf(rows: Settings): string | undefined {
  return dimensionsOf(rows)
    .filter(({ values }) => values.every((value) => typeof value === 'number'))
    .toSorted((a, b) => b.values.length - a.values.length || +b.values[1]! - +a.values[1]!)[0]
    ?.name;
}

/** Picks the most commonly wanted measure that the scenario has. */
export function mainMeasure(rows: readonly Pick<SettingResult, 'measures'>[]): string {
  return (
    MAIN.find((name) => rows.some(({ measures }) => measures[name] !== undefined)) ??
    'bytesPerNodePerSecond'
  );
}

/** A measure, and any other that answers the same question. */
export function twinsOf(measure: string): string[] {
  return [...new Set([measure, ...(TWINS.find((pair) => pair.includes(measure)) ?? [])])];
}

/** A list that rarely has dead members may just drop live ones, so these belong together. */
const TWINS = [
  ['staleMembers', 'missingMembers'],
  ['staleMembersPercent', 'missingMembersPercent'],
];

const MAIN = [
  'staleMembersPercent',
  'healedMs',
  'failoverKnown100Ms',
  'crashKnown100Ms',
  'leaveKnown100Ms',
  'joinKnown100Ms',
  'eventKnown100Ms',
  'valueKnown100Ms',
  'slotsKnown100Ms',
  'mapKnown100Ms',
  'stateKnown100Ms',
  'tagsKnown100Ms',
  'evictKnown100Ms',
  'queryKnown100Ms',
  'writeStoredMs',
  'lockGrantedMs',
  'jobDecidedMs',
  'sendAnsweredMs',
  'separatedMs',
  'pausedDeaths',
  'startKnown100Ms',
];

/** Counts of what went wrong that a table must not hide: those that some run has. */
export function troubleMeasures(rows: readonly Pick<SettingResult, 'measures'>[]): string[] {
  return TROUBLES.filter((name) => rows.some(({ measures }) => (measures[name] ?? 0) > 0));
}

const TROUBLES = [
  'pausedDeaths',
  'stoppedNodes',
  'unsoundMembers',
  'resurrections',
  'refusedCalls',
  'valueMissedPercent',
];
