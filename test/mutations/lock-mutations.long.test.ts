import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { runLockSeed, type LockRun } from '../../src/lab/locks/lock-search.ts';
import { oldLocks, skipWithoutOldLocks } from '../released/old-locks.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from '../support/ensure-built.ts';
import { LOCK_MUTATIONS, LOCK_SEEDS_MAX } from './lock-mutations.ts';
import { MutatedBuild, occurrences } from './mutate.ts';

const HUNT_MS_MAX = 600_000;
const UNSAFE = ['two-holders', 'token-fell', 'job-twice'];
/** The seed that last showed each bug. */
const file = join(root, 'test', 'mutations', 'lock-seeds.json');
const seeds = JSON.parse(readFileSync(file, 'utf8')) as Record<string, number>;

beforeAll(ensureBuilt, BUILD_MS_MAX);

test('each recorded seed belongs to a mutation', () => {
  expect(LOCK_MUTATIONS.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(seeds)));
});

// After a change of the protocol, the search goes on from the recorded seed and records another.
test.for(LOCK_MUTATIONS)(
  '$id breaks the promise of locks, and the unchanged build does not',
  { timeout: HUNT_MS_MAX },
  (plant, context) => {
    const { id, kind, text, needsOldRelease } = plant;
    if (needsOldRelease) skipWithoutOldLocks(context);
    const createOldLocks = needsOldRelease && oldLocks();
    expect(occurrences(readFileSync(join(root, 'src', plant.file), 'utf8'), text)).toBe(1);
    const copy = new MutatedBuild(root, plant);
    let found: LockRun | undefined;
    try {
      found = copy.searchLocks(plant, seeds[id] ?? 1, LOCK_SEEDS_MAX);
    } finally {
      copy.remove();
    }
    expect(UNSAFE).toContain(found?.violation?.checker);
    const { seed } = found!;
    expect(runLockSeed({ seed, kind, createOldLocks }).violation).toBe(undefined);
    if (seed === seeds[id]) return;
    seeds[id] = seed;
    writeFileSync(file, `${JSON.stringify(seeds, undefined, 2)}\n`);
  },
);
