import { expect } from 'vitest';
import type { ErrorCode } from '../../src/core/errors.ts';

/** Matches an error with this code. Its message must contain `named`: a field or a value. */
export function withCode(code: ErrorCode, named: string | RegExp = ''): Error {
  const message =
    typeof named === 'string' ? expect.stringContaining(named) : expect.stringMatching(named);
  return expect.objectContaining({ code, message }) as Error;
}
