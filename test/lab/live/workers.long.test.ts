/** The runner in the built program, with workers and signals. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { build } from 'rolldown';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratch } from '../../support/sim-command.ts';

const wordsOf = (line: string) => ['dist/cli/main.js', ...line.split(' ')];
const run = (line: string) => spawnSync(process.execPath, wordsOf(line), { encoding: 'utf8' });

test('the library uses workers, and their number changes no result', () => {
  const program = `import { experiment } from 'hearsay/lab';
    let workers = 0;
    process.on('worker', () => workers++);
    const options = { nodes: [10000, 20], mode: 'push', runs: 32, workers: 2 };
    const rows = await experiment('converge', options);
    console.log(JSON.stringify({ workers, rows }));`;
  const out = execFileSync(process.execPath, ['--input-type=module', '-e', program]);
  const line = 'sim converge --nodes 10000,20 --mode push --runs 32 --workers 1 --json';
  const rows = JSON.parse(run(line).stdout);
  expect(JSON.parse(String(out))).toEqual({ workers: 2, rows });
});

test('a bundle of hearsay/lab is one file that runs experiments without workers', async () => {
  const file = scratch()('lab.mjs');
  const { output } = await build({
    input: 'dist/bundle/entries/lab.js',
    platform: 'node',
    output: { file },
  });
  expect(output).toHaveLength(1);
  expect(output[0].imports).not.toContain('node:worker_threads');
  const program = `import(process.argv[1])
    .then((lab) => lab.experiment('converge', { nodes: 10000, mode: 'push-pull', runs: 10 }))
    .then((rows) => process.stdout.write(String(rows.length)));`;
  expect(String(execFileSync(process.execPath, ['-e', program, file]))).toBe('10');
});

test.for(['heartbeat', 'examples/gossip/heartbeat.mjs'])(
  'Ctrl-C keeps the finished runs of %s',
  async (design) => {
    const file = scratch()('runs.jsonl');
    const words = wordsOf(`sim detect --design ${design} --nodes 10 --runs 50000 --json --out`);
    const child = spawn(process.execPath, [...words, file]);
    onTestFinished(() => void child.kill('SIGKILL'));
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    await vi.waitFor(() => expect(readFileSync(file, 'utf8')).toContain('"run":3'), 60_000);
    child.kill('SIGINT');
    const [out, error, [code]] = await ended;
    expect([code, error]).toEqual([
      1,
      expect.stringContaining(`after ${JSON.parse(out).length} of 50000`),
    ]);
    expect(run(`sim merge --json ${file}`).stdout).toBe(out);
  },
);

test.for([
  ['converge --agents=5 --protocol serf --json', /"serf"[^]*"nodes": 5/],
  ['sim converge --nodes 5 --design serf,examples/gossip/heartbeat.mjs', /heartbeat\.mjs[^]*Serf/],
  ['sim converge --trials 3', /mean --runs/],
  ['sim spread', /hearsay sim rumor/],
  ['sim --nodes 5', /hearsay sim converge/],
  ['sim compare serf redis', /--design serf,redis/],
  ['sim rumor --crash 1', /hearsay sim detect/],
] as const)('%s works or gets a hint', ([line, wanted]) => {
  const { stderr, stdout } = run(line);
  expect(stdout + stderr).toMatch(wanted);
});
