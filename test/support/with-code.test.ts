import { expect, test } from 'vitest';
import { UsageError } from '../../src/core/errors.ts';
import { withCode } from './with-code.ts';

const refuse = (): never => {
  throw new UsageError('BAD_OPTION', 'nodes: give 1 to 9');
};

test.for([
  [withCode('BAD_OPTION'), true],
  [withCode('BAD_OPTION', 'nodes'), true],
  [withCode('BAD_OPTION', /^nodes: .*9/), true],
  [withCode('BAD_KEY', 'nodes'), false],
  [withCode('BAD_OPTION', 'loss'), false],
  [withCode('BAD_OPTION', /^9/), false],
] as const)('code and message must both match, case %#', async ([wanted, matches]) => {
  const results = await Promise.allSettled([
    (async () => expect(refuse).toThrow(wanted))(),
    expect(Promise.resolve().then(refuse)).rejects.toThrow(wanted),
  ]);
  expect(results.map(({ status }) => status === 'fulfilled')).toEqual([matches, matches]);
});
