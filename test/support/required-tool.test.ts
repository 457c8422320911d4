import { afterEach, expect, test, vi } from 'vitest';
import { skipWithout } from './required-tool.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

test('an installed tool does not skip the test', (context) => {
  expect(skipWithout(context, 'node')).toBe(true);
});

test('a missing tool skips the test with a note', (context) => {
  vi.stubEnv('HEARSAY_CI', undefined);
  const skip = vi.fn<() => never>();
  skipWithout({ ...context, task: context.task, skip }, 'no-such-tool');
  expect(skip.mock.calls).toEqual([[expect.stringContaining('no-such-tool')]]);
});

test('with HEARSAY_CI a missing tool fails the test', (context) => {
  vi.stubEnv('HEARSAY_CI', '1');
  expect(() => skipWithout(context, 'no-such-tool')).toThrow('needs no-such-tool');
});
