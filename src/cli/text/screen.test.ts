import { expect, onTestFinished, test, vi } from 'vitest';
import { Screen } from './screen.ts';

test('each burst of changes is drawn once', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const terminal = { rows: 2, columns: 9, getColorDepth: () => 1, write() {}, on() {}, off() {} };
  const render = vi.fn<() => []>(() => []);
  const screen = new Screen(terminal, {}, render);
  screen.open();
  onTestFinished(() => screen.close());
  for (const frames of [2, 3]) {
    for (let i = 0; i < 100; i++) screen.drawSoon();
    vi.runAllTimers();
    expect(render).toHaveBeenCalledTimes(frames);
  }
});

test('a terminal without a size gets 80 × 24, and Ctrl-Z restores it', () => {
  const written: string[] = [];
  const write = (text: string) => written.push(text);
  const kill = vi.spyOn(process, 'kill').mockImplementation(() => (write('stopped'), true));
  const render = vi.fn<() => []>(() => []);
  const screen = new Screen(
    { rows: 0, columns: 0, getColorDepth: () => 1, write, on() {}, off() {} },
    {},
    render,
  );
  screen.open();
  process.emit('SIGTSTP');
  screen.close();
  kill.mockRestore();
  expect(render).toHaveBeenCalledWith(24, 80);
  expect(written.join('').match(/\?25[hl]|stopped/g)).toEqual([
    '?25l',
    '?25h',
    'stopped',
    '?25l',
    '?25h',
  ]);
});
