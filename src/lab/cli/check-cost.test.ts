import { expect, onTestFinished, test, vi } from 'vitest';
import { estimateText } from '../../cli/text/quantities.ts';
import { runAll } from './progress.ts';

test('the announced time follows the pace of this machine, not the prediction', () => {
  let nowMs = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  runAll(
    'en',
    Array.from({ length: 321 }),
    () => (nowMs += 100),
    () => 500,
  );
  expect(write.mock.calls).toEqual([[expect.stringContaining(estimateText(30_000))]]);
});

test('the estimate and the progress have no English in Chinese', () => {
  let nowMs = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  runAll(
    'zh',
    [1, 2],
    () => (nowMs += 4e6),
    () => 4e6,
  );
  const text = write.mock.calls.join('');
  expect(text).toMatch(/2 小时 13 分钟.*1\/2.*1 小时 7 分钟/s);
  expect(text).not.toMatch(/\b(?!hearsay)[a-z]/);
});
