/**
 * Property tests use the same random cases in every run, so a new failure comes from a change of
 * the code. HEARSAY_TEST_SEED=NUMBER selects other cases, and `any` new ones in each run.
 */
import * as fc from 'fast-check';

const seed = process.env['HEARSAY_TEST_SEED'] ?? '1';
if (seed !== 'any') fc.configureGlobal({ seed: Number(seed) });
