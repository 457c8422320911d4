/** Runs one simulation in slices, so that requests never wait long. */
import type { LessonChoice } from '../../src/lab/playground/lessons/lessons.ts';
import { RunComputer } from './run-computer.ts';
import { answerSurvey } from './survey-computer.ts';
import type { WorkerNotice, WorkerRequest } from './worker-messages.ts';

const computer = new RunComputer(notify);

addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  if (data.type === 'open') computer.open(data);
  if (data.type === 'show') computer.show(data);
  if (data.type === 'export') notify({ type: 'export', ...computer.export() });
  if (data.type === 'survey') answerSurvey(data, notify);
  if (data.type === 'lesson') answerLesson(data.choice).catch(reportError);
});

/** Loads the experiments only now, so that they delay no picture. */
async function answerLesson(choice: LessonChoice): Promise<void> {
  const { lessonMoments } = await import('../../src/lab/playground/lessons/stories.ts');
  notify({ type: 'moments', moments: lessonMoments(choice) });
  const { lessonAnswer } = await import('../../src/lab/playground/lessons/answers.ts');
  notify({ type: 'lesson', answer: lessonAnswer(choice) });
}

function notify(notice: WorkerNotice): void {
  const transfer = notice.type === 'frame' ? [notice.values.buffer] : [];
  postMessage(notice, { transfer });
}
