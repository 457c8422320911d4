/** A file's own measures and checks in the commands, as the manual describes them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { describePage, sampleWith } from '../../manual/samples.ts';
import { Program } from '../../support/program.ts';

const PAGE = 'docs/lab/own-checks.md';
const MEAN = sampleWith(PAGE, '// mean.mjs');
const program = new Program();
const run = (line: string) => program.run(['sim', ...line.split(' ')], { cwd: program.folder });
const save = (name: string, text: string) => writeFileSync(join(program.folder, name), text);
const read = (name: string) => readFileSync(join(program.folder, name), 'utf8');

beforeAll(() => save('mean.mjs', MEAN));

describePage(PAGE, {
  '// mean.mjs': import.meta.filename,
  '// push-sum.mjs': import.meta.filename,
  async '// mean.test.mjs'(sample) {
    writeFileSync(join(sample.folder, 'mean.mjs'), MEAN);
    const app = sample.start();
    expect(await app.ended()).toBe(0);
    expect(app.lines.join()).toContain('pass 2');
  },
});

test('topologies share one chart, and the CSV has a row for each round', () => {
  const line = 'run --design mean.mjs --topology line,full --rounds 3 --runs 1';
  expect(run(line)).toMatchObject({ code: 1, out: expect.stringContaining('mean.mjs:21: the') });
  const { code, out } = run(`${line} --no-check --csv a.csv --chart a.svg`);
  expect([code, out.includes('violation')]).toEqual([0, false]);
  expect(read('a.csv')).toMatch(/^topology,seed,round,spread,.*\nline,1,0,19,(.*\n){8}$/);
  expect(read('a.svg')).toMatch(/>line<.*>full</s);
});

test('push-sum converges fastest on a full mesh, and slowest on a ring', () => {
  save('push-sum.mjs', sampleWith(PAGE, '// push-sum.mjs'));
  const line =
    'converge --design push-sum.mjs --nodes 25 --topology full,grid,ring --runs 1 --json';
  const [full, grid, ring] = JSON.parse(run(line).out);
  expect([full.rounds < grid.rounds, grid.rounds < ring.rounds]).toEqual([true, true]);
});

test('a saved sweep keeps its measures, and their names stay text', () => {
  save('odd.mjs', MEAN.replace('{ spread:', String.raw`{ '=<b>\x1b': -2, spread:`));
  const swept = run('sweep --design odd.mjs --nodes 3,4 --runs 1 --out s.jsonl --csv s.csv');
  const merged = run('merge s.jsonl --chart s.svg --report s.html');
  expect([merged.code, merged.out]).toEqual([0, swept.out]);
  expect(read('s.csv')).toContain(String.raw`,'=<b>\u{1b},spread,`);
  for (const text of [read('s.svg'), read('s.html')]) expect(text).not.toContain('=<b>');
  expect(merged.out + read('s.svg')).not.toContain('\x1b');
  expect(run('merge s.jsonl --measure spread').out).toMatch(/^nodes +spread/m);
});

test('a failed check replays without the file of its edges', () => {
  save('edges.csv', 'from,to\r\na,b\r\nb,c\r\n');
  const { found } = JSON.parse(
    run('search --design mean.mjs --topology edges.csv --faults none --settle 1s --json').out,
  );
  const { code, out } = run(`replay ${found[0].file} --design mean.mjs`);
  expect(code).toBe(1);
  expect(out).toMatch(/nodes disagree.*State of n2.*matches the recorded run/s);
});

test("--vary rounds still means the file's own option", () => {
  save(
    'own.mjs',
    `export default (node, { rounds = 1 }) => ({ receive() {}, state: () => rounds });
    export const measure = ({ states, round }) => ({ option: states.n0, last: round });`,
  );
  const measures = (flags: string) =>
    JSON.parse(run(`sweep --design own.mjs --runs 1 --json ${flags}`).out)[0].measures;
  expect(measures('--vary rounds=7')).toMatchObject({ option: 7, last: 120 });
  expect(measures('--rounds 7 --set rounds=2')).toMatchObject({ option: 2, last: 7 });
});

const COUNTER = `let [started, first] = [0];
  export default () => (started++, { receive() {}, state: () => 1 });
  export const measure = ({ states }) => ({
    started, first: first ??= Object.keys(states).length
  });`;

test.for([
  ['sweep', 'count.mjs', `await 0; ${COUNTER}`],
  [
    'run',
    'count.cjs',
    COUNTER.replace('export default', 'module.exports =').replace(
      'export const ',
      'module.exports.',
    ),
  ],
] as const)('%s resets the top-level variables of %s for each run', ([command, name, code]) => {
  save(name, code);
  const { out } = run(`${command} --design ${name} --nodes 2,3 --rounds 1 --runs 2 --json`);
  expect(JSON.parse(out).flat()).toMatchObject(
    [2, 2, 3, 3].map((nodes) => ({ measures: { started: nodes, first: nodes } })),
  );
});

test('a reloaded file keeps its guards and line numbers', () => {
  save('count.mjs', COUNTER.replace('first ??=', 'Math.random() +'));
  expect(run('run --design count.mjs').error).toContain('count.mjs:4: measure() in round 0: Math');
});

test('the search reports no violation that comes from an earlier run', () => {
  const check = `let last = 0;
    export function check({ now }) { if (now < last) throw new Error('back'); last = now; }`;
  save('count.mjs', COUNTER + check);
  expect(run('search --design count.mjs --seeds 2').code).toBe(0);
  // The fifth seed has a second run.
  expect(run('search --design count.mjs --seeds 5')).toMatchObject({
    code: 2,
    error: expect.stringContaining('reset its variables'),
  });
});

test('20,000 nodes run within the limit of memory', () => {
  const { out } = run('run --design mean.mjs --nodes 20000 --rounds 1 --runs 1 --json');
  expect(JSON.parse(out)[0].rounds[0]).toEqual({ round: 0, spread: 19_999 });
});

test('CommonJS files are guarded, and node.log prints like console.log', () => {
  const file = (
    code: string,
  ) => `module.exports = (node) => (${code}, { receive() {}, state: () => 1 });
    module.exports.check = () => { throw new Error('no') };`;
  save('c.cjs', file('Math.random()'));
  expect(run('run --design c.cjs').error).toContain('c.cjs:1: n0 at 0 s: Math.random');
  save('c.cjs', file("node.log('%d:', 1, new Map([[1, 2n]]), undefined)"));
  run('search --design c.cjs');
  expect(run('replay c-1.json --design c.cjs').out).toContain('1: Map(1) { 1 => 2n } undefined');
});

test.for([
  ['run', 'values[0]', 'NaN', ':14: measure() in round 0: "spread" is NaN'],
  [
    'run',
    '() => ({ value })',
    '(a = {}) => (a.a = a)',
    ':10: n0 in round 0: state() is not valid JSON',
  ],
  [
    'search',
    'if (world.',
    'while (world.round > 2); if (world.',
    ':21: check() in round 3: the code has not',
  ],
  [
    'search',
    'if (world.',
    'world.states.n0.value++; if (world.',
    ':21: check() in round 0: it modif',
  ],
  ['search', 'if (world.', 'Math.random(); if (world.', ':21: check() in round 0: Math.random'],
  ['search', "'pause'", "'fire'", ':24: faults: unknown fault "fire"'],
] as const)('%s with %s changed to %s', ([command, good, bad, text]) => {
  save('bad.mjs', MEAN.replace(good, bad));
  expect(run(`${command} --design bad.mjs`)).toMatchObject({
    code: 2,
    error: expect.stringContaining(`bad.mjs${text}`),
  });
});
