/** Says where the figures of a run or a sweep could mislead. */
import { mean } from '../../basics/statistics.ts';
import { isPartial, kindTimedBy } from '../../measures/change-counts.ts';
import { CHANGE_KINDS, type ChangeKind } from '../../measures/spread-tracker.ts';
import type { Measures } from '../../scenario/measure-scenario.ts';
import type { Setup } from '../../scenario/setup.ts';
import { valuesOf } from '../../sweep/sweep-summary.ts';
import type { SimTexts } from './english.ts';

export interface WarnedRun {
  readonly measures: Measures;
  readonly setup?: Setup | undefined;
}

/** Returns an empty text if it applies to none of the runs. */
export type Warning = (runs: readonly WarnedRun[], texts: SimTexts) => string;

/** The warnings that belong in a headline about the measure `key`, and those that follow it. */
export function warningsFor(key: string): Record<'headline' | 'others', Warning[]> {
  const main = CHANGE_KINDS.filter((kind) => kind === kindTimedBy(key));
  const rest = CHANGE_KINDS.filter((kind) => !main.includes(kind));
  return {
    headline: [...main.map(unfinished), stopped],
    others: [...rest.map(unfinished), unsteadyChurn, earlyFault, cutTimeline, roundedShares],
  };
}

function unfinished(kind: ChangeKind): Warning {
  return (runs, { duration, warnings }) => {
    if (!runs.some(({ measures }) => isPartial(kind, measures))) return '';
    const sum = (key: string): number => valuesOf(runs, kind + key).reduce((a, b) => a + b, 0);
    const [count, finished] = [sum('Unfinished'), sum('Finished')];
    const atLeast = duration(most(valuesOf(runs, `${kind}AtLeastMs`)));
    return warnings.unfinished(kind, count, count + finished, runs.length, atLeast);
  };
}

function stopped(runs: readonly WarnedRun[], { warnings }: SimTexts): string {
  const count = mean(valuesOf(runs, 'stoppedNodes'));
  return count > 0 ? warnings.stopped(Math.ceil(10 * count) / 10, runs.length) : '';
}

/** Errors that outlast the first half of a churn still pile up in the second. */
function unsteadyChurn(runs: readonly WarnedRun[], { duration, warnings }: SimTexts): string {
  const [worst] = runs
    .map(({ measures, setup }) => [measures['oldestStaleMs'] ?? 0, setup?.warmUpMs ?? Infinity])
    .filter(([ageMs, warmUpMs]) => ageMs! > warmUpMs!)
    .toSorted(([a], [b]) => b! - a!);
  return worst ? warnings.unsteady(duration(worst[0]!), duration(worst[1]!)) : '';
}

/** The times of a change that comes before the nodes know each other are too short. */
function earlyFault(runs: readonly WarnedRun[], { duration, warnings }: SimTexts): string {
  const formedMs = ({ measures: { startKnown100Ms = 0 } }: WarnedRun): number =>
    startKnown100Ms ?? Infinity;
  const early = runs.filter((run) => (run.setup?.firstChangeMs ?? Infinity) < formedMs(run));
  if (early.length === 0) return '';
  const never = early.filter((run) => formedMs(run) === Infinity).length;
  return warnings.early(
    duration(early[0]!.setup!.firstChangeMs!),
    never > 0
      ? warnings.neverFormed(never, runs.length)
      : warnings.formed(duration(most(early.map(formedMs)))),
  );
}

function cutTimeline(runs: readonly WarnedRun[], { duration, warnings }: SimTexts): string {
  const cut = runs.find(({ setup }) => setup?.cut)?.setup?.cut;
  return cut ? warnings.cut(duration(cut.endMs), duration(cut.untilMs)) : '';
}

function roundedShares(runs: readonly WarnedRun[], { warnings }: SimTexts): string {
  const all = runs
    .flatMap(({ setup }) => setup?.rounded ?? [])
    .map(({ count, running, share }) =>
      warnings.share(Number((100 * share).toPrecision(12)), count, running),
    );
  return all.length > 0 ? warnings.rounded([...new Set(all)]) : '';
}

function most(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}
