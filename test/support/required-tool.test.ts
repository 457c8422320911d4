import { afterEach, expect, test, vi } from 'vitest';
import { skipWithout } from './required-tool.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test('an installed tool does not skip the test', (context) => {
  expect(skipWithout(context, 'node')).toBe(true);
});

test('a missing tool skips the test and prints a line', (context) => {
  vi.stubEnv('HEARSAY_CI', undefined);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const skip = vi.fn<() => never>();
  skipWithout({ ...context, task: context.task, skip }, 'no-such-tool');
  expect(skip).toHaveBeenCalledOnce();
  expect(write.mock.calls).toEqual([[expect.stringMatching(/^skipped: .* needs no-such-tool/)]]);
});

test('with HEARSAY_CI a missing tool fails the test', (context) => {
  vi.stubEnv('HEARSAY_CI', '1');
  expect(() => skipWithout(context, 'no-such-tool')).toThrow('needs no-such-tool');
});
