/** Results of a sweep, without the plan's scenarios. */
import { ownMeasureNames, type MeasuredRun } from '../scenario/measure-scenario.ts';
import { setupOf, type Setup } from '../scenario/setup.ts';
import { definedOnly } from '../../core/defined-only.ts';
import type { Row } from '../../core/table.ts';
import { comparisonEnding, type ComparisonEnding } from './comparison-ending.ts';
import type { LeftOut, SweepParameter, SweepPlan, SweepRun, SweepValue } from './sweep-plan.ts';
import { systemTitle } from '../designs/system-names.ts';

export interface SweepHead {
  /** Number of runs in the whole plan. */
  readonly runs: number;
  readonly parameters: readonly SweepParameter[];
  readonly leftOut?: readonly LeftOut[];
}

export interface SweepResults {
  readonly head: SweepHead;
  readonly rows: readonly DetailedRow[];
}

export function headOf({ leftOut, parameters, runs }: SweepPlan): SweepHead {
  return { runs: runs.length, parameters, ...(leftOut && { leftOut }) };
}

/** The result of one run of a sweep. */
export interface SweepRow extends ComparisonEnding {
  /** Position in the plan. */
  readonly run: number;
  readonly seed: number;
  readonly settings: Readonly<Record<string, SweepValue>>;
  readonly measures: MeasuredRun['measures'];
  /** The keys of `measures` that come from a user's file. */
  readonly ownMeasures?: readonly string[];
  /** Names of the checks, if there were any. */
  readonly checked?: readonly string[];
  /** Number of violated checks. */
  readonly violations: number;
  /** Name of the first violated check. */
  readonly violatedCheck?: string;
  readonly traceHash: string;
}

/** A row as the commands save it. Files of release 0.9 and earlier lack these fields. */
export interface DetailedRow extends SweepRow {
  readonly setup?: Setup;
  /** The rest of the result, for curves and the report of `sim run`. */
  readonly details?: Omit<MeasuredRun, 'seed' | 'traceHash' | 'measures'>;
}

export function sweepRow(run: SweepRun, result: MeasuredRun): SweepRow {
  const { index, settings } = run;
  const { checked = [], failure, measures, seed, traceHash, violations } = result;
  const count = violations.length + (failure === undefined ? 0 : 1);
  const [first] = violations;
  const name = first?.checker === 'check' ? `"${first.text}" (${first.node})` : first?.checker;
  const violatedCheck = name ?? (failure && 'failure');
  return {
    run: index,
    seed,
    settings,
    measures,
    ...(result.rounds && { ownMeasures: ownMeasureNames(result) }),
    ...(checked.length > 0 && { checked }),
    violations: count,
    ...(violatedCheck !== undefined && { violatedCheck }),
    traceHash,
    ...comparisonEnding(run, result),
  };
}

export function detailedRow(run: SweepRun, result: MeasuredRun): DetailedRow {
  const { seed: _seed, traceHash: _hash, measures: _measures, ...details } = result;
  return { ...sweepRow(run, result), setup: setupOf(run.scenario), details };
}

/** Restores the result of a detailed row. */
export function resultOf({ details, measures, seed, traceHash }: DetailedRow): MeasuredRun {
  return { seed, traceHash, measures, ...details! };
}

/** One line of the CSV file. */
export function csvRow({ run, seed, settings, measures, violations, traceHash }: SweepRow): Row {
  return { run, ...settings, seed, ...measures, violations, traceHash };
}

/** The lines of the CSV file. Rows differ in their measures, and endings come after all of them. */
export function csvRows(rows: readonly SweepRow[]): Row[] {
  const lines = rows.map(csvRow);
  const columns = new Set(lines.flatMap((line) => Object.keys(line)));
  const blank = Object.fromEntries(Array.from(columns, (column) => [column, null]));
  return rows.map(({ observedMs, finished, falseDeathViewsPerMinute }, i) => ({
    ...blank,
    ...lines[i],
    ...definedOnly({ observedMs, finished, falseDeathViewsPerMinute }),
  }));
}

/** Replaces the keys of designs by the names that tables and charts show. */
export function withTitles({ head, rows }: SweepResults): SweepResults {
  if (!head.parameters.some(({ name }) => name === 'design')) return { head, rows };
  const title = (key: SweepValue | undefined): string => systemTitle(String(key));
  const parameters = head.parameters.map((one) =>
    one.name === 'design' ? { ...one, values: one.values.map(title) } : one,
  );
  const titled = <T extends Pick<SweepRun, 'settings'>>(row: T): T => ({
    ...row,
    settings: { ...row.settings, design: title(row.settings['design']) },
  });
  const leftOut = head.leftOut?.map(titled) ?? [];
  return { head: { ...head, parameters, leftOut }, rows: rows.map(titled) };
}
