import { expect, test, vi } from 'vitest';
import { ProgramRun } from './program-run.ts';

test('a timer that came due in a pause can still be cancelled', () => {
  const clock = { now: () => 0, after: (_ms: number, fire: () => void) => fire() };
  const run = new ProgramRun(clock, { noteProgramRun() {} } as never);
  const [kept, cancelled] = [vi.fn<() => void>(), vi.fn<() => void>()];
  run.pause();
  run.after(1, kept);
  run.resume(run.after(1, cancelled));
  expect(kept).toHaveBeenCalledOnce();
  expect(cancelled).not.toHaveBeenCalled();
});
