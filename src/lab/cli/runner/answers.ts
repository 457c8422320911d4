/** Answers an experiment's fixed question, separately for each setting that the user varied. */
import { pick } from '../../runner/experiment.ts';
import { summarize, type SettingSummary } from '../../sweep/sweep-summary.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { sentences } from '../text/results.ts';
import { settingsWithUnits, unitsOf } from '../text/setting-units.ts';
import { askedNames, labelled, rawSamplesOf, type Shown } from './shown.ts';

/** More would bury the table, so only the ends are answered then. */
const ANSWERS_MAX = 3;

/** Undefined if the view has no answer for these results. */
export function answersText(shown: Shown, measure: ShownMeasure): string | undefined {
  const { lang, runs, texts, view } = shown;
  const { answer, experiment } = view;
  if (answer === undefined) return undefined;
  const others = shown.varied.filter((name) => !answer.across.includes(name));
  const all = [...Map.groupBy(runs, (run) => keyOf(run, others)).values()];
  const groups = (all.length > ANSWERS_MAX ? endsOf(shown, all, others) : all).map((same) => {
    const samples = same.flatMap((run) => rawSamplesOf(experiment, run, answer.across));
    const { settings } = same[0]!;
    const meansOf = (key: string): SettingSummary[] => summarize(samples, key);
    const text = answer.text({ runs: same, measure, meansOf }, lang);
    return { settings: labelled(shown, settings, others), text };
  });
  if (groups.some(({ text }) => text === undefined)) return undefined;
  const units = unitsOf(groups, texts);
  return sentences(
    groups.map(({ settings, text }) => texts.finding.at(settingsWithUnits(settings, units), text!)),
  );
}

/** The first group, and the last one along each setting that the user varied, with others fixed. */
function endsOf(shown: Shown, all: Shown['runs'][], others: readonly string[]): Shown['runs'][] {
  const first = all[0]!;
  const differences = (runs: Shown['runs']): string[] =>
    others.filter((name) => keyOf(runs[0]!, [name]) !== keyOf(first[0]!, [name]));
  const ends = askedNames(shown)
    .map((name) => all.findLast((runs) => differences(runs).join() === name))
    .filter((runs) => runs !== undefined);
  return [first, ...(ends.length > 0 ? ends : all.slice(-1))].slice(0, ANSWERS_MAX);
}

function keyOf({ settings }: Shown['runs'][number], names: readonly string[]): string {
  return JSON.stringify(pick(settings, names));
}
