import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { BUILD_MS_MAX, ensureBuilt, root } from '../support/ensure-built.ts';
import { MUTATIONS, REGRESSIONS } from './mutations.ts';
import { searchFor, whyStale } from './searches.ts';

beforeAll(ensureBuilt, BUILD_MS_MAX);

test('each bug has one recording, and each recording one bug', () => {
  const folder = join(root, 'test', 'mutations');
  const recorded = new Set([
    ...readdirSync(join(folder, 'found')).map((name) => basename(name, '.json')),
    ...Object.keys(JSON.parse(readFileSync(join(folder, 'lock-seeds.json'), 'utf8'))),
  ]);
  expect([...recorded].sort()).toEqual(MUTATIONS.map(({ id }) => id).sort());
});

test('each regression has one scenario, and each scenario one regression', () => {
  const files = readdirSync(join(root, 'test', 'lab', 'found'));
  const expected = ['README.md', ...REGRESSIONS.map(({ id }) => `${id}.json`)];
  expect(files.sort()).toEqual(expected.sort());
});

test.for([...MUTATIONS, ...REGRESSIONS])(
  '$id causes a violation, and the unchanged build does not',
  async (mutation) => {
    const why = await whyStale(searchFor(root, mutation));
    expect(why && `${why}: run \`npm run mutations -- ${mutation.id}\``).toBe(undefined);
  },
);
