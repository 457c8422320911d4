/** A user's file in the commands of the lab, as the manual describes it. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { sampleWith } from '../../manual/samples.ts';
import { root } from '../../support/ensure-built.ts';
import { Program } from '../../support/program.ts';

const program = new Program();
const run = (line: string) => program.run(line.split(' '), { cwd: program.folder });
const json = (line: string) => JSON.parse(run(`${line} --json`).out);
const save = (name: string, text: string) => writeFileSync(join(program.folder, name), text);
const read = (page: string) => readFileSync(join(root, page), 'utf8');
const PAGE = 'docs/lab/own-gossip.md';

beforeAll(() => cpSync(join(root, 'examples/gossip'), program.folder, { recursive: true }));

test.for([
  ['en', PAGE],
  ['zh', 'docs/lab/own-gossip.zh-CN.md'],
] as const)('the first agent has the story of the manual: %s', ([lang, page]) => {
  save('agent.mjs', sampleWith(page, '// agent.mjs'));
  const [{ story }] = json(`sim search --design agent.mjs --lang ${lang}`).found;
  expect(read(page)).toContain(`\n\n> ${story.join('\n> ')}\n\n`);
});

test('the printed command replays a finding, and the recording alone loads no code', () => {
  const { code, out } = run('sim search --design exercises/4-once.mjs');
  expect(code).toBe(1);
  const [replay, withoutFile] = /(sim replay \S+) .*/.exec(out)!;
  expect(run(replay)).toMatchObject({ code: 1, out: expect.stringContaining('but missing at') });
  expect(run(`${withoutFile} --design replicas.mjs`).code).toBe(0);
  expect(run(withoutFile!).error).toContain('cannot load code');
});

test('both READMEs quote the classic table', () => {
  const rows = run('sim converge --classic --fanout 3').out.matchAll(/^ +\d+ +3 +(\S+)/gm);
  const rounds = [...rows].map(([, mean]) => mean);
  expect(rounds).toHaveLength(5);
  for (const page of ['README.md', 'README.zh-CN.md'])
    expect(read(page)).toContain(rounds.join(' | '));
});

test('the help begins with the description of the package', () => {
  const { description } = JSON.parse(read('package.json'));
  expect(run('--help').out.replaceAll('\n', ' ')).toContain(description);
});

test('a value of the scenario in the manual waits for the end of the partition', () => {
  save('split.yaml', /# split.yaml[^`]+/.exec(read(PAGE))![0]);
  const [{ measures }] = json('sim run split.yaml --design replicas.mjs --runs 1');
  expect(measures.valueKnown100Ms).toBeGreaterThan(14_000);
  expect(measures.valueMissedPercent).toBe(0);
  expect(measures).not.toHaveProperty('falseDeaths');
});

test.for([
  ['sim detect --nodes 5 --set deadMs=7s', /first declared dead, ms +[67]\d{3}\n/],
  ['sim converge --nodes 5', / 5 +- +packets +\d/],
  ['sim show', /declared n1 dead/],
  ['sim sweep --runs 1 --vary nodes=4 --vary set.deadMs=6000,9000', /6000[^]+9000/],
  ['sim compare --runs 1 --vary nodes=10 --vary design=serf', /heartbeat\.mjs[^]+Serf/],
] as const)('%s takes a file', ([line, wanted]) => {
  expect(run(`${line} --design heartbeat.mjs`)).toMatchObject({
    code: 0,
    out: expect.stringMatching(wanted),
  });
});

test('real processes come through a kill, a restart and a partition', () => {
  const times = '--interval 100ms --set suspectMs=1s --set deadMs=1500';
  const { steps } = json(`demo --nodes 3 ${times} --design heartbeat.mjs`);
  const ms = expect.any(Number);
  expect(steps).toMatchObject(
    ['converged', 'detected', 'rejoined', 'halves', 'healed'].map((step) => ({
      step,
      realMs: ms,
      predictedMs: { max: ms },
    })),
  );
});

describe('bad input', () => {
  const errorOf = (text: string): string => {
    save('bad.mjs', text);
    const { code, error, out } = run('sim run --design bad.mjs');
    expect({ code, out }).toEqual({ code: 2, out: '' });
    return error.replaceAll(/\s+/g, ' ');
  };

  test.for([
    ['null.x', 'TypeError'],
    ['for (;;);', 'infinite loop'],
    ['for (;;) node.send("n1", 1)', 'sends endlessly'],
    ['node.send("n1", new Map())', 'Object.fromEntries'],
    ['try { Date.now() } catch {}', 'use node.now'],
    ['Math.random()', 'use node.random()'],
    ['setTimeout(() => {})', 'use node.after'],
    ['(async () => { await 1; node.log(1) })()', 'async and promises'],
    [String.raw`throw new Error("\x1b[2J")`, '[2J'],
  ] as const)('%s', ([code, advice]) => {
    const error = errorOf(`export default (node) => {
      node.after(1500, () => { ${code} });
      return { receive() {} };
    };`);
    expect(error).toMatch(/bad\.mjs:2: n\d+ at 1\.5 s: /);
    expect(error).toContain(advice);
    expect(error).not.toContain('\x1b');
  });

  test.for([
    ['', 'export default function'],
    ['pick(peers，3)', 'replace ， with its ASCII equivalent'],
    ['\n\nlet = = 1', 'bad.mjs:3: SyntaxError'],
    [
      'let n = 0; export default (node) => (node.send("n0", n++), { receive() {} })',
      'module-level state',
    ],
  ] as const)('the file %j', ([text, advice]) => {
    expect(errorOf(text)).toContain(advice);
  });

  test.for([
    ['sim run --design absent.mjs', 'absent.mjs'],
    ['sim converge rumor.mjs', 'write --design rumor.mjs'],
    ['sim detect --design rumor.mjs', 'needs members()'],
    ['sim run --runs 1 --design rumor.mjs --set round=5', 'never reads the option round'],
  ] as const)('%s', ([line, advice]) => {
    expect(run(line).error).toContain(advice);
  });
});
