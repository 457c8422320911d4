import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';

const sim = (words: string, ...more: string[]) => hearsay('sim', ...words.split(' '), ...more);

test.each([
  ['converge --nodes 5 --mode push', 'loss', [0, 0.2]],
  ['detect', 'nodes', [3, 4]],
  ['rumor --runs 3', 'fanout', [1, 3]],
  ['exchange --runs 1 --nodes 5', 'loss', [0, 0.2]],
  ['advise --workers 1', 'nodes', [2, 3]],
  ['run examples/scenarios/crash-under-loss.yaml --runs 1', 'nodes', [20, 21]],
])('%s with a list in --%s joins the results of its values', async (words, flag, values) => {
  const expected: object[] = [];
  for (const value of values) {
    const results: object[] = [JSON.parse((await sim(`${words} --json --${flag} ${value}`)).out)];
    expected.push(...results.flat().map((one) => ({ ...one, [flag]: value })));
  }
  const file = scratch();
  const files = ['--csv', file('all.csv'), '--chart', file('all.svg')];
  const { out } = await sim(`${words} --json --${flag} ${values.join()}`, ...files);
  expect(JSON.parse(out)).toEqual(expected);
  const [head, ...rows] = readFileSync(file('all.csv'), 'utf8').trimEnd().split('\n');
  const column = head!.split(',').indexOf(flag);
  expect(new Set(rows.map((row) => Number(row.split(',')[column])))).toEqual(new Set(values));
});

test('a wrong setting is refused before any other runs', async () => {
  expect(await sim('detect --nodes 5,2 --crash 2')).toMatchObject({ code: 2, out: '' });
});

test.each(['converge --classic --nodes 5', 'detect --nodes 3,4', 'rumor --fanout 1,2 --runs 2'])(
  '%s fits into 80 columns',
  async (words) => {
    const { code, out } = await sim(words);
    expect([code, out.split('\n').filter(({ length }) => length > 80)]).toEqual([0, []]);
  },
);

test('an axis of rounds has only whole numbers', async () => {
  const file = scratch()('rounds.svg');
  await sim('rumor --nodes 3 --fanout 5 --runs 1', '--chart', file);
  expect(readFileSync(file, 'utf8')).toContain('>1</text>');
  expect(readFileSync(file, 'utf8')).not.toMatch(/>\d+\.\d+<\/text>/);
});
