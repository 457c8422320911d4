import { expect, test } from 'vitest';
import { changedNumberText } from './changed-number.ts';

test.for([
  '1234567890123456789',
  '-9007199254740993',
  '1700000000.123456789',
  '3.14159265358979323846',
  '1e400',
  '1E-400',
  `1${'0'.repeat(100_000)}1`,
])('number %# is named', (token) => {
  expect(changedNumberText(`{"a":["x\\\\",${token}]}`)).toContain(`change ${token.slice(0, 30)}`);
});

test.for([
  '9007199254740992',
  '1.0',
  '1.2e3',
  '1e+22',
  '0.30000000000000004',
  '0.10000000000000001',
  '0.81357192993164062',
  '9.9999999999999992e+22',
  '-1.2345678901234568e-05',
  '"1234567890123456789"',
  '{"1e999 \\" 1e999":1}',
])('%s stays', (json) => {
  expect(changedNumberText(`[${json}]`)).toBeUndefined();
});
