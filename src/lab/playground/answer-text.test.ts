import { expect, test } from 'vitest';
import { answerText, costText } from './answer-text.ts';
import type { SurveyResult } from './answer.ts';

const answer: SurveyResult = {
  question: 'news',
  nodes: 1000,
  runs: 100,
  completeRuns: 100,
  medianMs: 2600,
  worstMs: 3000,
  missedMax: 0,
  falseSuspicions: 0,
  messagesPerNode: 12.4,
  bytesPerNode: 1400,
};
const missed = { missedMax: 12, medianMs: undefined, worstMs: undefined, completeRuns: 0 };

test.each<[Partial<SurveyResult>, string, string]>([
  [
    {},
    'All 1,000 nodes get the update in 2.6 s (worst of 100 runs: 3.0 s).',
    '2.6 秒后全部 1,000 个节点获知；100 次运行中最慢 3.0 秒。',
  ],
  [
    { runs: 1, completeRuns: 1 },
    'All 1,000 nodes get the update in 2.6 s (1 run).',
    '2.6 秒后全部 1,000 个节点获知（1 次运行）。',
  ],
  [
    { question: 'members' },
    'All 999 other nodes detect the crash in 2.6 s (worst of 100 runs: 3.0 s).',
    '2.6 秒后其余 999 个节点全部得知故障；100 次运行中最慢 3.0 秒。',
  ],
  [
    { completeRuns: 93, missedMax: 4 },
    'All 1,000 nodes get the update in only 93 of 100 runs, taking 2.6 s. ' +
      'In the worst run, gossip misses 4.',
    '100 次运行中只有 93 次全部 1,000 个节点获知，用时 2.6 秒。最差时，gossip 漏掉 4 个。',
  ],
  [
    missed,
    'Gossip alone never reaches all 1,000 nodes: it misses up to 12.',
    '仅靠 gossip 无法让全部 1,000 个节点获知：最多漏掉 12 个。',
  ],
  [
    { ...missed, question: 'members' },
    'Not all 999 other nodes detect the crash within a minute: up to 12 take longer.',
    '总有节点一分钟后仍未得知故障：最多 12 个。',
  ],
  [
    { question: 'members', runs: 20, completeRuns: 20, falseSuspicions: 3 },
    'All 999 other nodes detect the crash in 2.6 s (worst of 20 runs: 3.0 s). ' +
      'A live node was falsely suspected in 3 of 20 runs.',
    '2.6 秒后其余 999 个节点全部得知故障；20 次运行中最慢 3.0 秒。20 次运行中有 3 次误疑正常节点。',
  ],
])('answers in a sentence: %j', (changes, english, chinese) => {
  expect(answerText({ ...answer, ...changes })).toBe(english);
  expect(answerText({ ...answer, ...changes }, 'zh')).toBe(chinese);
});

test('says what an answer costs', () => {
  expect(costText(answer)).toBe('In that time, each node sends 12 messages on average.');
  expect(costText({ ...answer, question: 'members', messagesPerNode: 1234 })).toBe(
    'In that time, each node sends 1,234 messages (1.4 kB) on average.',
  );
  expect(costText(answer, 'zh')).toBe('在此期间，每个节点平均发送 12 条消息。');
});
