/** A file of its own, so that a second worker can run it. */
import { test } from 'vitest';
import { expectKeptPromises } from './kept-promises.ts';

/** Ten times what it takes alone. */
const MS_MAX = 3_000_000;

test('nothing breaks a promise in 200 further random scenarios', { timeout: MS_MAX }, () => {
  expectKeptPromises({ from: 211, to: 410 });
});
