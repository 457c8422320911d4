import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';
import { widthOf } from '../../../cli/text/width.ts';
import { burst } from '../../studies/burst/burst.ts';

const run = (flags: string) => hearsay(...`sim burst --nodes 8 --workers 1 ${flags}`.split(' '));

test('the tables show the median and the worst of the runs in --json', async () => {
  const results = [1, 2, 3].map((seed) => burst({ change: 'outage', nodes: 8, seed }));
  expect(JSON.parse((await run('--change outage --runs 3 --json')).out)).toEqual(results);
  const { out } = await run('--change outage --runs 3');
  const seconds = results.map(({ agreedMs }) => agreedMs! / 1000).toSorted((a, b) => a - b);
  const shown = Array.from(out.matchAll(/^outage +(\S+)/gm), ([, cell]) => Number(cell));
  expect(shown).toEqual(seconds.slice(1));
});

test('an unfinished run appears as a lower bound', async () => {
  const flags = '--change outage --crash 0 --limit 1s';
  expect(JSON.parse((await run(`${flags} --json`)).out)).toMatchObject([
    { finished: false, agreedMs: null, observedMs: 1000 },
  ]);
  expect((await run(flags)).out).toMatch(/^outage +>1\.00 .* 0\/1$[^]*--limit/m);
  expect((await run(`${flags} --chart -`)).out).toContain('&gt;1.00');
});

test('a quota that blocks a member is named', async () => {
  const flags = '--change start --crash 0 --limit 30s --cpu';
  expect((await run(`${flags} 0.001,1`)).out).toMatch(/CPU was short[^]*happened is 0\.001\./);
  expect((await run(`${flags} 1`)).out).not.toContain('CPU was short');
});

test('a lower bound is the limit, although the run also waits for the crash', async () => {
  expect((await run('--change outage --limit 1s')).out).toMatch(/^outage +>1\.00 /m);
});

test('the bars of the designs are adjacent, and differ in colour', async () => {
  const { out } = await run('--design hearsay,serf --change tags,start --chart -');
  expect(out.match(/(?<=>)\w+, (tags|start)(?=<)/g)!.slice(0, 2)).toEqual([
    'hearsay, tags',
    'Serf, tags',
  ]);
  expect(out).toContain('fill="#e69f00"');
});

test('a line without values is marked above the plot, in its own colour', async () => {
  const { out } = await run('--change tags,outage --tag-bytes 10,20 --limit 1s --chart -');
  expect(out.match(/translate\([\d.]+,-[^>]*fill="#e69f00"[^>]*>0\/1</g)).toHaveLength(2);
});

test.each(['en', 'zh'])('the table fits into 80 columns in %s', async (lang) => {
  const { out } = await run(`--design hearsay,serf --change tags,restart --lang ${lang}`);
  expect(out.match(/ 1\/1$/gm)).toHaveLength(4);
  expect(Math.max(...out.split('\n').map(widthOf))).toBeLessThanOrEqual(80);
});

test('CSV has a column for a setting that only some changes use', async () => {
  const { out } = await run('--change tags,restart --rate 5 --csv -');
  const rows = out
    .trim()
    .split('\n')
    .map((line) => line.split(','));
  expect(rows.map((row) => row[rows[0]!.indexOf('rate')])).toEqual(['rate', '', '5']);
});

test.each([
  '--count 6 --change restart',
  '--tombstones 10 --design serf',
  '--design akka',
  '--design ./agent.mjs',
  '--tag-bytes 501',
  '--rate 0',
  '--limit 120',
  '--crash-after 2h',
])('%s is refused', async (flags) => {
  const error = expect.stringContaining(flags.split(' ')[0]!);
  expect(await run(flags)).toMatchObject({ code: expect.toBeOneOf([1, 2]), out: '', error });
});
