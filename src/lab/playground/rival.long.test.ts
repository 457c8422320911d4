import { expect, test } from 'vitest';
import { Survey, type SurveyResult } from './answer.ts';
import { linkOf, parseLink } from './link.ts';
import { rivalSettings } from './rival.ts';

/** Answers for the run of a link and for its rival. */
function answersOf(link: string): readonly SurveyResult[] {
  const { rival, settings } = parseLink(`${link}&nodes=200`);
  return [settings, rivalSettings(settings, rival!)].map((one) => {
    const survey = new Survey(one, 10);
    while (!survey.isDone) survey.step();
    return survey.result;
  });
}

test.each([
  '#v1&preset=textbook&mode=push&rival=pull',
  '#v1&question=members&rival=consul&do=crash:49@5000',
  '#v1&question=members&nodes=6&latency=100&do=pause:5@5000,resume:5@8500',
  '#v1&mode=pull&spread=anti-entropy',
])('%s survives the address bar', (link) => {
  const run = parseLink(link);
  expect(parseLink(linkOf(run))).toEqual(run);
});

test('push-pull is faster than push and than pull', () => {
  const [push, pull] = answersOf('#v1&preset=textbook&mode=push&rival=pull');
  const [, both] = answersOf('#v1&preset=textbook&mode=push&rival=push-pull');
  expect(both!.medianMs).toBeLessThan(Math.min(push!.medianMs!, pull!.medianMs!));
  expect(pull!.messagesPerNode).toBeGreaterThan(push!.messagesPerNode);
});

test('anti-entropy reaches all; rumor mongering sends less and misses some', () => {
  const [antiEntropy, rumor] = answersOf('#v1&preset=textbook&spread=anti-entropy&rival=rumor');
  expect([antiEntropy!.completeRuns, rumor!.completeRuns]).toEqual([10, 0]);
  expect(rumor!.messagesPerNode).toBeLessThan(antiEntropy!.messagesPerNode / 1.5);
});
