/** `sim converge` with a file's `done`, and the examples by name. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../support/program.ts';

const program = new Program();
const run = (line: string) => program.run(['sim', ...line.split(' ')], { cwd: program.folder });
const json = (line: string) => JSON.parse(run(`${line} --json`).out);
const save = (name: string, text: string) => writeFileSync(join(program.folder, name), text);
const read = (name: string) => readFileSync(join(program.folder, name), 'utf8');

const IDLE = 'export default () => ({ receive() {}, state: () => 1 });\n';

test('topologies become rows and lines, and a saved plan merges without the file', () => {
  const line = 'converge --design average --nodes 4,9 --topology grid,full --runs 2';
  const { code, out } = run(`${line} --chart a.svg --out a.jsonl`);
  expect([code, out.match(/^(grid|full) +[49] /gm)?.length]).toEqual([0, 4]);
  expect(read('a.svg')).toMatch(/>grid<.*>full</s);
  expect(out).not.toContain('discover each other');
  expect(run('merge a.jsonl').out).toBe(out);
});

test('a file of edges sets the size, and can be listed with other topologies', () => {
  save('edges.txt', '0 1\n1 2\n2 3\n');
  const line = 'converge --design push-sum --runs 1 --topology';
  const [edges, same] = json(`${line} edges.txt,line --nodes 4`);
  expect(edges).toEqual({ ...same, topology: 'edges.txt' });
  expect(json(`${line} edges.txt`)).toEqual([edges]);
});

test('a missing file falls back to the example with a notice, but a path does not', () => {
  const line = 'detect --nodes 4 --runs 1 --json --design';
  const { error, out } = run(`${line} swim.mjs`);
  expect([out, error]).toEqual([run(`${line} swim`).out, expect.stringContaining('example')]);
  expect(run(`${line} ./swim.mjs`).code).toBe(2);
  expect(run(`${line} swimm`).error).toContain('cyclon');
});

test('a changed done does not resume the old results', () => {
  const line = 'converge --design limit.mjs --nodes 2 --runs 1 --json --out limit.jsonl';
  save('limit.mjs', `${IDLE}export const done = ({ round }) => round > 2;`);
  run(line);
  expect(run(`${line} --resume`).out).toContain('"rounds": 3');
  save('limit.mjs', `${IDLE}export const done = ({ round }) => round > 3;`);
  expect(run(`${line} --resume`).out).toContain('"rounds": 4');
});

test.for([
  ['mjs', "import { limit } from './limit-part.mjs';", 'export const limit ='],
  ['cjs', "import { limit } from './limit-part.cjs';", 'exports.limit ='],
])('runs are repeated if an imported .%s file changes, and kept', ([type, imports, exports]) => {
  const line = `converge --design ${type}.mjs --nodes 9 --runs 1 --out ${type}.jsonl --resume`;
  save(`${type}.mjs`, `${imports}\n${IDLE}export const done = ({ round }) => round > limit;`);
  const roundsWith = (limit: number): number => {
    save(`limit-part.${type}`, `${exports} ${limit};`);
    return json(line)[0].rounds;
  };
  expect([2, 5, 2].map(roundsWith)).toEqual([3, 6, 3]);
  expect(read(`${type}.jsonl`).match(/"id"/g)).toHaveLength(2);
});

test.for(['converge', 'sweep --rounds 5'])('%s reuses runs by fanout and edges', (name) => {
  const file = `${name.length}.jsonl`;
  const savedAfter = (flags: string): number => {
    const line = `${name} --design average --nodes 4 --runs 1 --out ${file} --resume ${flags}`;
    expect(run(line).error).not.toContain('hearsay: --');
    return new Set(read(file).match(/"id":"\w+"/g)).size;
  };
  save('graph.txt', '0 1\n1 2\n2 3\n');
  expect(savedAfter('--topology graph.txt --fanout 1')).toBe(1);
  expect(savedAfter('--topology graph.txt,ring --fanout 1,2')).toBe(4);
  save('graph.txt', '0 1\n0 2\n0 3\n');
  expect(savedAfter('--topology graph.txt,ring --fanout 1,2')).toBe(6);
});

test('each run gets a fresh done', () => {
  save('calls.mjs', `${IDLE}let calls = 0;\nexport const done = () => ++calls > 3;`);
  const rows = json('converge --design calls.mjs --nodes 2,3 --runs 1');
  expect(rows).toMatchObject([{ rounds: 3 }, { rounds: 3 }]);
});

test('a run that never finishes names the flag for its limit', () => {
  save('never.mjs', `${IDLE}export const done = () => false;`);
  expect(run('converge --design never.mjs --nodes 2 --runs 1').out).toContain('--max-rounds');
});

test('each run gets fresh copies of the modules that a file imports', () => {
  save('first.mjs', 'export const first = {};');
  save('second.cjs', 'exports.second = {};');
  save(
    'imports.mjs',
    `import { first } from './first.mjs';
    import common from './second.cjs';
    ${IDLE}
    export const measure = ({ states }) => ({
      a: first.size ??= Object.keys(states).length,
      b: common.second.size ??= Object.keys(states).length,
    });`,
  );
  expect(json('sweep --design imports.mjs --nodes 2,3 --rounds 1 --runs 1')).toMatchObject(
    [2, 3].map((nodes) => ({ measures: { a: nodes, b: nodes } })),
  );
});
