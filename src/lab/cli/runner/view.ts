import type { Command } from 'commander';
import type { Language } from '../../../cli/text/language.ts';
import type { Experiment, Results } from '../../runner/experiment.ts';
import type { SettingSummary } from '../../sweep/sweep-summary.ts';
import type { Chart } from '../charts/chart.ts';
import type { ShownMeasure } from '../text/measures.ts';

/** An experiment as a command: its words, and where it departs from the standard output. */
export interface View<S = object, R = unknown> extends Readonly<Record<Language, ViewTexts>> {
  readonly experiment: Experiment<S, R, unknown>;
  readonly description: string;
  readonly help: string;

  /** Replaces parts of this view, for results that answer another question. */
  variant?(results: Results<S, R>): Partial<View<S, R>> | undefined;
  /** The measures that compare several settings. Default: all. */
  compared?(results: Results<S, R>): readonly string[] | undefined;
  /** Measures that the chart shows side by side, unless the user picks one. */
  readonly tradeOff?: readonly string[];
  /** Parameters that have a column even if they do not vary. */
  readonly columns?: readonly string[];
  /** Parameters that the heading leaves to the notes if their value depends on the row. */
  readonly inNotes?: readonly string[];
  /** When `--json` prints a single row without an array around it. */
  readonly unwrap?: 'always' | 'without-runs';
  /** Percent reached after each step of a run. Steps are rounds, unless `seconds` is set. */
  readonly curve?: { percents(result: R): readonly number[]; readonly seconds?: readonly number[] };
  /** True if a model estimated this result, instead of a simulation of each packet. */
  isModel?(result: R): boolean;
  notes?(results: Results<S, R>, lang: Language): readonly (string | false)[];
  /** Notes that the chart must show too. */
  caveats?(results: Results<S, R>, lang: Language): readonly (string | false)[];
  /** Replaces the standard headline with an answer to the experiment's question. */
  readonly answer?: Answer<S, R>;
  /** These two replace the standard part, unless they return undefined. */
  table?(results: Results<S, R>, lang: Language): string | undefined;
  chart?(results: Results<S, R>, lang: Language): Chart['spec'] | undefined;
  /** Adds to the command. `measure` is its standard action. */
  extend?(command: Command, measure: () => Promise<void>): void;
}

interface Answer<S, R> {
  /** The settings that the question compares. Each value of the others gets its own answer. */
  readonly across: readonly string[];
  /** True if it also applies to a measure that the user picks. */
  readonly isForAnyMeasure?: boolean;
  /** Returns undefined if the runs don't have what the question compares. */
  text(evidence: Evidence<S, R>, lang: Language): string | undefined;
}

/** The runs that one answer covers. */
interface Evidence<S, R> {
  readonly runs: Results<S, R>['runs'];
  /** The main measure, or the one that the user picked. */
  readonly measure: ShownMeasure;
  readonly meansOf: (measure: string) => SettingSummary[];
}

interface ViewTexts {
  readonly question: string;
  /** Explains the table. */
  readonly about: string;
  /** Of measures, parameters and their values. `curve` is the y axis of the curve. */
  readonly labels: Readonly<Record<string, string>>;
}

export type ViewOf<E> = E extends Experiment<infer S, infer R, unknown> ? View<S, R> : never;
