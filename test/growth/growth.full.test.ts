import { test } from 'vitest';
import { expectLimitedGrowth, isSlowToSplit, SETUPS } from './growth-limits.ts';

test.for(SETUPS.filter(isSlowToSplit))(
  'a partition of 128 members with $feature and $discovery',
  { timeout: 1_800_000 },
  (setup) => expectLimitedGrowth(setup, true),
);
