import { expect, test } from 'vitest';
import { sparkline } from './sparkline.ts';

test('only 0 is blank, and only the most is a full bar', () => {
  expect(sparkline([0, 0.01, 0.5, 0.99, 1])).toBe(' ▁▄▇█');
  expect(sparkline([2, 4], 4)).toBe('▄█');
});
