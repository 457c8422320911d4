import { expect, test } from 'vitest';
import { LOSS, readList, sizes, time } from './parameter.ts';

const NODES = sizes(1, 100_000);

test.each([
  ['1..3,2,10k,1e5', NODES, [1, 2, 3, 10_000, 100_000]],
  ['10..35:10', NODES, [10, 20, 30]],
  ['6..10:2', sizes(6, 200), [6, 8, 10]],
  ['0..30%', LOSS, [0, 0.1, 0.2, 0.3]],
  ['0.05..0.15:5%', LOSS, [0.05, 0.1, 0.15]],
  ['1s..2s:500ms', time(''), [1000, 1500, 2000]],
])('reads %s', (text, parameter, values) => {
  expect(readList(parameter, text)).toEqual(values);
});

test.each([
  ['5..1', NODES, 'write 1..5'],
  ['1-5', NODES, '1..5'],
  ['10,000', NODES, 'write 10000'],
  ['1..100000', NODES, '1000 values'],
  ['1..5:0', NODES, 'step'],
  ['1..5:0.5', NODES, 'whole number'],
  ['1..', NODES, 'whole number'],
  ['0..5%', LOSS, 'step'],
])('refuses %s', (text, parameter, advice) => {
  expect(() => readList(parameter, text)).toThrow(advice);
});
