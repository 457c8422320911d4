/** Says how long the runs of an experiment observed, and which of them didn't finish. */
import type { Language } from '../../../cli/text/language.ts';
import { chineseUnits, durationText } from '../../../core/quantity-text.ts';
import { counted } from '../../../cli/text/quantities.ts';
import { pick, type Ending, type Run } from '../../runner/experiment.ts';
import { sorted } from '../../basics/statistics.ts';
import { sentences, spanText } from '../text/results.ts';
import { flagsText } from '../text/settings-table.ts';
import type { Shown } from './shown.ts';

const en = {
  time: (ms: number) => (ms < 100_000 ? durationText(ms) : `${Math.round(ms / 1000)} s`),
  rounds: (count: number) => counted(count, 'round'),
  observed: (runs: number, period: string) =>
    `${runs === 1 ? 'The run' : 'Each run'} simulated ${period}.`,
  finished: (runs: number): string => (runs === 1 ? 'It finished.' : 'All finished.'),
  unfinished: (count: number, runs: number, where: string) =>
    (runs === 1 ? 'The run' : `${count} of ${runs} runs`) +
    ` did not finish${where && ` (${where})`}.`,
  others: (count: number) => ` and ${counted(count, 'other setting')}`,
  remedy: (flags: readonly string[]) => `Raise ${flags.join(' or ')} to wait longer.`,
};

const zh: typeof en = {
  time: (ms) => chineseUnits(en.time(ms)),
  rounds: (count) => `${count} 轮`,
  observed: (runs, period) => `${runs === 1 ? '本次' : '每次'}运行模拟了 ${period}。`,
  finished: (runs) => (runs === 1 ? '运行已完成。' : '全部完成。'),
  unfinished: (count, runs, where) =>
    `${runs} 次运行中有 ${count} 次未完成${where && `（${where}）`}。`,
  others: (count) => ` 及另外 ${count} 种设置`,
  remedy: (flags) => `调大 ${flags.join(' 或 ')} 可以等待更久。`,
};

/** The parameters that set a time limit, by their flags. */
const LIMIT_FLAGS = { maxRounds: '--max-rounds', until: '--until', limit: '--limit' };

/** Empty for an experiment whose runs have no time limit. */
export function endingText(shown: Shown): string {
  const { lang, runs, view } = shown;
  const endings = runs.flatMap((run) => view.experiment.ending?.(run.result, run.settings) ?? []);
  if (endings.length === 0) return '';
  const texts = { en, zh }[lang];
  const period = periodText(endings, texts);
  return sentences([
    period && texts.observed(runs.length, period),
    unfinishedText(shown, true) || texts.finished(runs.length),
  ]);
}

export function isNoneFinished(shown: Shown): boolean {
  return unfinishedRuns(shown).length === shown.runs.length;
}

function unfinishedRuns({ runs, view: { experiment } }: Shown): Run[] {
  return runs.filter((run) => experiment.ending?.(run.result, run.settings).finished === false);
}

/** Empty if all runs finished. With `hasDetails`, it also says which ones, and what to do. */
export function unfinishedText(shown: Shown, hasDetails = false): string {
  const { lang, runs, varied, view } = shown;
  const texts = { en, zh }[lang];
  const late = unfinishedRuns(shown);
  if (late.length === 0) return '';
  if (!hasDetails) return texts.unfinished(late.length, runs.length, '');
  const flags = Object.entries(LIMIT_FLAGS).flatMap(([name, flag]) =>
    name in view.experiment.parameters ? flag : [],
  );
  const count = texts.unfinished(late.length, runs.length, whereText(late, varied, lang));
  const canWait = late.some((run) => !view.experiment.ending!(run.result, run.settings).isCutShort);
  return flags.length > 0 && canWait ? sentences([count, texts.remedy(flags)]) : count;
}

/** Empty for results of a release that didn't record it. */
function periodText(endings: readonly Ending[], texts: typeof en): string {
  const isInRounds = endings.every(({ observedMs }) => observedMs === undefined);
  const all = sorted(endings.flatMap((one) => one.observedMs ?? one.observedRounds ?? []));
  if (all.length < endings.length) return '';
  const text = isInRounds ? texts.rounds : texts.time;
  return spanText([all[0]!, all.at(-1)!], text);
}

/** Names the first setting of these runs, and counts the others. */
export function whereText(runs: readonly Run[], varied: readonly string[], lang: Language): string {
  const [first, ...others] = new Set(runs.map(({ settings }) => flagsText(pick(settings, varied))));
  return first + (others.length > 0 ? { en, zh }[lang].others(others.length) : '');
}
