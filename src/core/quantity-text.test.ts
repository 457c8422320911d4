import { expect, test } from 'vitest';
import { bytesText, durationText, estimateText, wholeDurationText } from './quantity-text.ts';

test.each([
  [-5, '0 ms'],
  [0.4567, '0.457 ms'],
  [123.4, '123 ms'],
  [999.7, '1 s'],
  [2284, '2.3 s'],
  [120_000, '2 min'],
  [170_000, '2.8 min'],
  [899_000, '15 min'],
  [10_500_000, '2.9 h'],
  [119_999, '119 s'],
  [7_200_000, '2 h'],
  [172_800_000, '2 d'],
])('%d ms is %s', (ms, text) => {
  expect(durationText(ms)).toBe(text);
});

test.each([
  [28_100, '29 s'],
  [12 * 60_000, '12 min'],
  [130 * 60_000, '2 h 10 min'],
  [77 * 3_600_000, '3 d 5 h'],
])('an estimate of %d ms is %s', (ms, text) => {
  expect(estimateText(ms)).toBe(text);
});

test.each([
  [0, '1 s'],
  [52_300, '52 s'],
  [119_600, '2 min'],
  [170_000, '3 min'],
  [10_500_000, '3 h'],
])('%d ms in whole units is %s', (ms, text) => {
  expect(wholeDurationText(ms)).toBe(text);
});

test.each([
  [0, 2, '0 B'],
  [512, 3, '512 B'],
  [999, 2, '1.0 kB'],
  [34_400_000, 2, '34 MB'],
  [12_440_000_000, 3, '12.4 GB'],
  [2e15, 2, '2000 TB'],
])('%d bytes with %d figures are %s', (bytes, figures, text) => {
  expect(bytesText(bytes, figures)).toBe(text);
});
