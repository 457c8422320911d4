import { expect, test } from 'vitest';
import { runLockSeed } from '../../src/lab/verify/locks/lock-search.ts';

/** Forty times what it takes alone. */
const MS_MAX = 1_200_000;

test('locks and jobs keep their promise in 100 runs with faults', { timeout: MS_MAX }, () => {
  for (let seed = 1; seed <= 100; seed++) {
    const { violation } = runLockSeed({ seed });
    expect(violation, `hearsay sim locks --from ${seed} --trace`).toBe(undefined);
  }
});
