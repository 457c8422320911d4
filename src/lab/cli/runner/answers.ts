/** Answers an experiment's fixed question, separately for each setting that the user varied. */
import { groupBy } from '../../../core/group-by.ts';
import { pick } from '../../runner/experiment.ts';
import { summarize, type SettingSummary } from '../../sweep/sweep-summary.ts';
import type { ShownMeasure } from '../text/measures.ts';
import { sentences } from '../text/results.ts';
import { settingsWithUnits, unitsOf } from '../text/setting-units.ts';
import { askedNames, labelled, rawSamplesOf, type Shown } from './shown.ts';

/** More would bury the table, so only the first and the last are answered then. */
const ANSWERS_MAX = 3;

/** Undefined if the view has no answer for these results. */
export function answersText(shown: Shown, measure: ShownMeasure): string | undefined {
  const { lang, runs, texts, view } = shown;
  const { answer, experiment } = view;
  if (answer === undefined) return undefined;
  const others = shown.varied.filter((name) => !answer.across.includes(name));
  const all = [...groupBy(runs, ({ settings }) => JSON.stringify(pick(settings, others))).values()];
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

/** The first and the last group along one setting that the user varied, with the others fixed. */
function endsOf(shown: Shown, all: Shown['runs'][], others: readonly string[]): Shown['runs'][] {
  const along = askedNames(shown).find((name) => others.includes(name));
  const fixed = others.filter((name) => name !== along);
  const keyOf = (runs: Shown['runs']): string => JSON.stringify(pick(runs[0]!.settings, fixed));
  const alike = all.filter((runs) => keyOf(runs) === keyOf(all[0]!));
  return [all[0]!, (alike.length > 1 ? alike : all).at(-1)!];
}
