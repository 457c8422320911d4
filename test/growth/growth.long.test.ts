import { test } from 'vitest';
import { expectLimitedGrowth, isSlowToSplit, SETUPS } from './growth-limits.ts';

test.for(SETUPS)(
  'the load on a member with $feature and $discovery',
  { timeout: 900_000 },
  (setup) => expectLimitedGrowth(setup, !isSlowToSplit(setup)),
);
