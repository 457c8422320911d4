import { expect, onTestFinished, test, vi } from 'vitest';
import { estimateText } from '../../cli/text/quantities.ts';
import { runAll } from './progress.ts';

test('the announced time follows the pace of this machine, not the prediction', () => {
  let nowMs = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  runAll(
    Array.from({ length: 321 }),
    () => (nowMs += 100),
    () => 500,
  );
  expect(write.mock.calls).toEqual([[expect.stringContaining(estimateText(30_000))]]);
});
