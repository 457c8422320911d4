import { computed, effect, signal, type Signal } from '@preact/signals';
import { answerText } from '../../src/lab/playground/answer-text.ts';
import { isCrash } from '../../src/lab/playground/clicks.ts';
import type { PlaygroundSettings } from '../../src/lab/playground/settings.ts';
import type { SurveyResult } from '../../src/lab/playground/answer.ts';
import { language, textsOf } from '../shared/language.ts';
import { view } from './address.ts';
import { clicks, hasOwnFaults, settings, shownRuns } from './playground.ts';
import { startWorker } from './run-session.ts';
import { runTitle } from './titles.ts';
import type { WorkerNotice, WorkerRequest } from './worker-messages.ts';

/** Answer to the question at the top, from more and more runs. */
export const answer = signal<SurveyResult | undefined>(undefined);
export const isAnswerComplete = signal(false);
/** The same for the second system, if two are compared. */
export const rivalAnswer = signal<SurveyResult | undefined>(undefined);
/** Simulated time of the first run, as progress before the first answer. */
export const firstRunMs = signal(0);
export const rivalFirstRunMs = signal(0);

const TEXTS = {
  en: {
    asking: 'Simulating…',
    undisturbed: (text: string) => `${text} (Ignores the faults you added.)`,
    supposed: (text: string) =>
      `No node crashes in this run. If one does, ${text[0]!.toLowerCase()}${text.slice(1)}`,
  },
  zh: {
    asking: '正在模拟…',
    undisturbed: (text: string) => `${text}（不计添加的故障。）`,
    supposed: (text: string) => `本次运行没有节点崩溃。如果有一个节点崩溃，${text}`,
  },
};

/** Answer for each shown system, for the page and its exports. */
export const answerLines = computed(() => {
  return shownRuns.value.map((run, i, runs) => {
    const { value } = i === 0 ? answer : rivalAnswer;
    const name = runs.length > 1 ? `${runTitle(run)}: ` : '';
    return name + (value ? scoped(answerText(value, language.value)) : textsOf(TEXTS).asking);
  });
});

/** Says how the runs behind an answer differ from the shown one. */
function scoped(text: string): string {
  if (!hasOwnFaults.value) return text;
  const { supposed, undisturbed } = textsOf(TEXTS);
  if (settings.value.question === 'news' || clicks.value.some(isCrash)) return undisturbed(text);
  return clicks.value.length === 0 ? supposed(text) : undisturbed(supposed(text));
}

export function startSurvey(): void {
  keepAsking(() => settings.value, answer, firstRunMs, isAnswerComplete);
  keepAsking(() => shownRuns.value[1]?.settings, rivalAnswer, rivalFirstRunMs);
}

/** Asks again after each change of the settings. */
function keepAsking(
  current: () => PlaygroundSettings | undefined,
  result: Signal<SurveyResult | undefined>,
  progressMs: Signal<number>,
  isComplete = signal(false),
): void {
  let worker: Worker | undefined;
  let id = 0;
  const receive = ({ data }: MessageEvent<WorkerNotice>): void => {
    if (data.type === 'first-run' && data.id === id) progressMs.value = data.ms;
    if (data.type !== 'answer' || data.id !== id) return;
    result.value = data.answer;
    isComplete.value = data.isComplete;
  };
  effect(() => {
    id++;
    progressMs.value = 0;
    result.value = undefined;
    isComplete.value = false;
    const asked = view.value === 'free' ? current() : undefined;
    if (asked === undefined) return;
    if (worker === undefined) {
      worker = startWorker();
      worker.addEventListener('message', receive);
    }
    const request: WorkerRequest = { type: 'survey', id, settings: asked };
    worker.postMessage(request, []);
  });
}
