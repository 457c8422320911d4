import { expect, onTestFinished, test, vi } from 'vitest';
import { Screen } from './screen.ts';

test('each burst of changes is drawn once', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const terminal = { rows: 2, columns: 9, getColorDepth: () => 1, write() {}, on() {}, off() {} };
  const render = vi.fn<() => []>(() => []);
  const screen = new Screen(terminal, {}, render);
  screen.open();
  for (const frames of [2, 3]) {
    for (let i = 0; i < 100; i++) screen.drawSoon();
    vi.runAllTimers();
    expect(render).toHaveBeenCalledTimes(frames);
  }
});
