import { expect, test } from 'vitest';
import { quantitiesOf } from './sweep-value.ts';

test.each([
  [['2s', '500ms', 100], 'ms', [2000, 500, 100]],
  [['10%', 0, 0.05], '%', [10, 0, 5]],
  [['1%/s', '30%/min', '1%/10s'], '%/s', [1, 0.5, 0.1]],
  [['30/min', '2/s'], '/min', [30, 120]],
  [[3, 1], '', [3, 1]],
])('%j are in "%s"', (values, unit, numbers) => {
  expect(quantitiesOf(values)).toEqual({ unit, numbers });
});

test.for([
  ['1%/s', '1/s'],
  ['5%', '5s'],
  ['n1', 'n2'],
  [true, false],
])('%s and %s have no common unit', (values) => expect(quantitiesOf(values)).toBeUndefined());
