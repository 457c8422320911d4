import { expect, onTestFinished, test, vi } from 'vitest';
import { announceTime, forecast } from './check-cost.ts';
import { Progress } from './progress.ts';

test('the announced time follows the pace of this machine, not the prediction', () => {
  let nowMs = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const announce = vi.fn<(ms: number) => void>();
  const begin = forecast(321 * 500, announce);
  for (let run = 0; run < 321; run++) {
    const end = begin(500);
    nowMs += 100;
    end();
  }
  expect(announce.mock.calls).toEqual([[30_000]]);
});

test('the estimate and the progress have no English in Chinese', () => {
  let nowMs = 0;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const progress = new Progress('zh', 2, 'runs');
  announceTime('zh', 8e6, 1);
  nowMs += 4e6;
  progress.step();
  const text = write.mock.calls.join('');
  expect(text).toMatch(/2 小时 13 分钟.*1\/2.*1 小时 7 分钟/s);
  expect(text).not.toMatch(/\b(?!hearsay)[a-z]/);
});
