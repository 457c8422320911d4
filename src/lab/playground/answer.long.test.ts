import { expect, test } from 'vitest';
import { Survey } from './answer.ts';
import { completeSettings } from './settings.ts';

test('a survey of news and one of failures', () => {
  const results = (['news', 'members'] as const).map((question) => {
    const survey = new Survey(completeSettings({ question, nodes: 20 }), 10);
    while (!survey.isDone) survey.step();
    return survey.result;
  });
  for (const { completeRuns, medianMs, missedMax, worstMs } of results) {
    expect([completeRuns, missedMax]).toEqual([10, 0]);
    expect(medianMs).toBeGreaterThan(200);
    expect(worstMs).toBeGreaterThan(medianMs!);
  }
});

test('news that dies out is counted', () => {
  const survey = new Survey(completeSettings({ nodes: 100, loss: 0.9 }), 10);
  while (!survey.isDone) survey.step();
  expect(survey.result.completeRuns).toBeLessThan(10);
  expect(survey.result.missedMax).toBeGreaterThan(0);
});

test('a survey counts false suspicions and the messages of a node', () => {
  const [calm, lossy] = [0, 0.6].map((loss) => {
    const survey = new Survey(completeSettings({ question: 'members', nodes: 20, loss }), 3);
    while (!survey.isDone) survey.step();
    return survey.result;
  });
  expect([calm!.falseSuspicions, lossy!.falseSuspicions]).toEqual([0, 3]);
  expect(calm!.messagesPerNode).toBeGreaterThan(5);
  expect(calm!.messagesPerNode).toBeLessThan(50);
  expect(calm!.bytesPerNode).toBeGreaterThan(10 * calm!.messagesPerNode);
});

test('a run reports its time, and counts only when it has ended', () => {
  const survey = new Survey(completeSettings({ question: 'members', nodes: 20 }), 2);
  while (survey.done === 0) survey.step();
  const { result } = survey;
  expect(survey.step()).toBe(survey.settings.intervalMs);
  expect(survey.step()).toBeLessThan(survey.step()!);
  expect(survey.result).toEqual(result);
});
