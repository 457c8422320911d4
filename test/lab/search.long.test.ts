import { test } from 'vitest';
import { expectKeptPromises } from './kept-promises.ts';

/** Ten times what it takes alone. */
const MS_MAX = 3_000_000;

test('nothing breaks a promise in 80 random scenarios', { timeout: MS_MAX }, () => {
  expectKeptPromises({ from: 3, to: 82 });
});
