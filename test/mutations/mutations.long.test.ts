import { copyFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { SCENARIO_DESIGNS } from '../../src/entries/lab.ts';
import { parseReplay, runScenario } from '../../src/entries/sim.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from '../support/ensure-built.ts';
import { compiled, occurrences, MutatedBuild } from './mutate.ts';
import { MUTATIONS } from './mutations.ts';

const SEEDS = 500;
const HUNT_MS_MAX = 1_200_000;
const found = join(root, 'test', 'mutations', 'found');

beforeAll(ensureBuilt, BUILD_MS_MAX);

test.each(MUTATIONS)('$id: source and build contain the line to change', ({ file, text }) => {
  expect(occurrences(readFileSync(join(root, 'src', file), 'utf8'), text)).toBe(1);
  expect(occurrences(readFileSync(join(root, 'dist', compiled(file)), 'utf8'), text)).toBe(1);
});

test('each recorded scenario belongs to a mutation', () => {
  const known = MUTATIONS.map(({ id }) => `${id}.json`);
  expect(known).toEqual(expect.arrayContaining(readdirSync(found)));
});

test.each(MUTATIONS)(
  '$id causes a violation, and the unchanged build does not',
  { timeout: HUNT_MS_MAX },
  (plant) => {
    const file = join(found, `${plant.id}.json`);
    const copy = new MutatedBuild(root, plant);
    try {
      if (!existsSync(file)) record(copy, file);
      expect(copy.replay(file)).not.toEqual([]);
    } finally {
      copy.remove();
    }
    const { scenario } = parseReplay(JSON.parse(readFileSync(file, 'utf8')));
    const { failure, violations } = runScenario(scenario, SCENARIO_DESIGNS);
    expect({ failure, violations }).toEqual({ failure: undefined, violations: [] });
  },
);

/**
 * Searches for a scenario and records it. After a change of the protocol, delete outdated files.
 */
function record(copy: MutatedBuild, file: string): void {
  const finding = copy.search(SEEDS, 100);
  if (finding === undefined) expect.fail(`the search does not find it in ${SEEDS} seeds`);
  copyFileSync(finding.file, file);
  expect.fail(`found at seed ${finding.seed} and written to ${file}: run the test again`);
}
