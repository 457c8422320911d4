/** Finds planted bugs that no longer match the source. The long tests check that each is caught. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { COMPLAINTS } from './complaints.ts';
import { COPY_BUGS } from './copies.ts';
import { TURN_BUGS } from './turns.ts';
import { CALL_BUGS, COUNTER_BUGS, JOIN_BUGS, SERVICE_BUGS } from './controls.ts';
import { CROWD_BUGS } from './crowds.ts';
import { LOST_MACHINE_BUGS } from './lost-machines.ts';
import { CENSUS_BUGS } from './census.ts';
import { occurrences } from './mutate.ts';
import { MUTATIONS, REGRESSIONS } from './mutations.ts';

const TESTED = [...COMPLAINTS, ...CROWD_BUGS, ...LOST_MACHINE_BUGS, ...CENSUS_BUGS];
const CONTROLS = [
  ...Object.values(CALL_BUGS),
  ...JOIN_BUGS,
  ...COUNTER_BUGS,
  ...COPY_BUGS,
  ...SERVICE_BUGS,
  ...TURN_BUGS,
];
const BUGS = [...MUTATIONS, ...REGRESSIONS, ...TESTED, ...CONTROLS];
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

test('each bug has a unique id', () => {
  const ids = BUGS.map(({ id }) => id);
  expect(ids).toEqual([...new Set(ids)]);
});

test.for(BUGS)('$id matches the source exactly once', ({ file, text }) => {
  expect(occurrences(read(`src/${file}`), text), `src/${file}: ${text}`).toBe(1);
});

test.for(TESTED)('$id names an existing test', ({ test: { file, title } }) => {
  expect(occurrences(read(file), `'${title}'`), `${file}: ${title}`).toBe(1);
});
