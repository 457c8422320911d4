import { afterEach, expect, test, vi } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import { fittingRuns } from './memory.ts';

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

function fitting(runMb: number, limitMb: number, freeMb: number): number {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(limitMb * 1e6);
  vi.spyOn(process, 'availableMemory').mockReturnValue(freeMb * 1e6);
  return fittingRuns({ ms: 0, bytes: runMb * 1e6, heapBytes: 0 }, false);
}

test('a full file cache neither refuses a run nor leaves it one worker', () => {
  expect(fitting(900, 1000, 10)).toBe(1);
  expect(fitting(100, 1000, 10)).toBeGreaterThan(1);
});

test('a variable overrides the memory limit', () => {
  const refusal = withCode('BAD_OPTION', 'HEARSAY_LAB_MEMORY_MB');
  expect(() => fitting(1500, 1000, 1000)).toThrow(refusal);
  vi.stubEnv('HEARSAY_LAB_MEMORY_MB', '2000');
  expect(fitting(1500, 1000, 1000)).toBe(1);
  vi.stubEnv('HEARSAY_LAB_MEMORY_MB', '2GB');
  expect(() => fitting(1, 1000, 1000)).toThrow(refusal);
});

test('small runs leave room for their threads', () => {
  expect(fitting(30, 512, 64_000)).toBe(3);
});
