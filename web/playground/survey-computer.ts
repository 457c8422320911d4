import { Survey } from '../../src/lab/playground/answer.ts';
import type { SurveyRequest, WorkerNotice } from './worker-messages.ts';

/** Time between two reports. The first answer comes after one run. */
const REPORT_MS = 200;

/** Answers again and again, with more runs each time. A new question ends the last one. */
export function answerSurvey(
  { id, settings }: SurveyRequest,
  notify: (notice: WorkerNotice) => void,
): void {
  const survey = new Survey(settings);
  current = survey;
  const step = (): void => {
    if (current !== survey) return;
    const startedAt = performance.now();
    const runsMax = survey.done === 0 ? 1 : survey.runs;
    let ms: number | undefined;
    do ms = survey.step();
    while (survey.done < runsMax && performance.now() - startedAt < REPORT_MS);
    if (survey.done === 0) notify({ type: 'first-run', id, ms: ms! });
    else notify({ type: 'answer', id, answer: survey.result, isComplete: survey.isDone });
    if (!survey.isDone) setTimeout(step);
  };
  setTimeout(step); // Only the newest of the waiting questions gets here.
}

let current: Survey | undefined;
