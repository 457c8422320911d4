/** Computes the parts of a sweep in processes of their own, with the commands of the manifests. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, watch, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { BUILD_MS_MAX, root } from '../../support/ensure-built.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const folder = temporaryFolder();
const PARTS = 8;

beforeAll(() => {
  const hearsay = join(folder, 'bin', 'hearsay');
  mkdirSync(join(folder, 'bin'));
  writeFileSync(hearsay, `#!/bin/sh\nexec "${process.execPath}" "${root}/dist/cli/main.js" "$@"\n`);
  chmodSync(hearsay, 0o755);
  const crash = readFileSync(join(root, 'examples', 'sweep', 'crash.yaml'));
  writeFileSync(join(folder, 'crash.yaml'), crash);
}, BUILD_MS_MAX);

/** Runs a shell command in the folder, with `hearsay` in its path. */
function shell(command: string, env: NodeJS.ProcessEnv = {}): ChildProcess {
  const path = [join(folder, 'bin'), process.env['PATH']].join(delimiter);
  // Fewer runs than in the manifests.
  const short = command.replace('--runs 100', '--runs 2').replace('10,30,100', '5,6,7');
  return spawn('sh', ['-c', short], { cwd: folder, env: { ...process.env, PATH: path, ...env } });
}

async function succeeds(child: ChildProcess): Promise<void> {
  child.stderr!.pipe(process.stderr);
  child.stdout!.resume();
  expect(await once(child, 'exit')).toEqual([0, null]);
}

const SWEEP = 'hearsay sim sweep crash.yaml --vary nodes=10,30,100 --vary loss=0,0.1 --runs 100';

async function expectWhole(): Promise<void> {
  if (!existsSync(join(folder, 'all.jsonl'))) await succeeds(shell(`${SWEEP} --out all.jsonl`));
  await succeeds(shell('hearsay sim merge part-*.jsonl --out merged.jsonl && rm part-*.jsonl'));
  const [all, merged] = ['all', 'merged'].map((name) =>
    readFileSync(join(folder, `${name}.jsonl`), 'utf8'),
  );
  expect(merged).toBe(all);
}

test('the Kubernetes job computes the same as one process', async () => {
  const manifest = readFileSync(join(root, 'examples', 'sweep', 'kubernetes.yaml'), 'utf8');
  const { containers } = parse(manifest).spec.template.spec;
  const command = containers[0].command.at(-1).replaceAll(/\/(scenarios|results)\//g, '');
  const parts = Array.from({ length: PARTS }, (_, i) =>
    succeeds(shell(command, { JOB_COMPLETION_INDEX: `${i}` })),
  );
  await Promise.all(parts);
  await expectWhole();
});

test('two Slurm job arrays with some parts each compute the same as one process', async () => {
  const script = readFileSync(join(root, 'examples', 'sweep', 'slurm.sh'), 'utf8');
  const parts = [
    [1, 2, 4, 5, 6, 8],
    [3, 7],
  ].flatMap((tasks) => {
    const array = {
      SLURM_ARRAY_TASK_MIN: `${tasks[0]}`,
      SLURM_ARRAY_TASK_COUNT: `${tasks.length}`,
    };
    return tasks.map((id) => succeeds(shell(script, { ...array, SLURM_ARRAY_TASK_ID: `${id}` })));
  });
  await Promise.all(parts);
  await expectWhole();
});

test('GNU parallel computes the same as one process, in shards of equal cost', async (context) => {
  skipWithout(context, 'parallel');
  const script = readFileSync(join(root, 'examples', 'sweep', 'parallel.sh'), 'utf8');
  await succeeds(shell(script, { PARALLEL_HOME: folder }));
  const sizesOf = (part: number): number[] =>
    readFileSync(join(folder, `part-${part}.jsonl`), 'utf8')
      .match(/(?<="nodes":)\d+/g)!
      .map(Number);
  // Twelve runs in eight shards: none gets two of the largest.
  const shards = Array.from({ length: PARTS }, (_, i) => sizesOf(i + 1));
  expect(shards.filter((sizes) => sizes.includes(7))).toHaveLength(4);
  await expectWhole();
});

test('a killed sweep resumes', async () => {
  const command = `exec ${SWEEP} --out part-1.jsonl --resume`;
  const killed = shell(command);
  const watcher = watch(folder, (_, name) => {
    const file = join(folder, 'part-1.jsonl');
    const hasRow = name === 'part-1.jsonl' && readFileSync(file, 'utf8').includes('"run":0');
    if (hasRow) killed.kill('SIGKILL');
  });
  await once(killed, 'exit');
  watcher.close();
  await succeeds(shell(command));
  await expectWhole();
});

test('results do not depend on the number of workers', async () => {
  writeFileSync(join(folder, 'large.yaml'), 'nodes: 200\nuntilMs: 3s\n'); // Enough for workers.
  const sweep = 'hearsay sim sweep large.yaml --vary loss=0.1 --runs 2';
  const outputs = [1, 3].map((n) => `${sweep} --workers ${n} --out ${n}.jsonl`);
  await succeeds(shell([...outputs, 'cmp 1.jsonl 3.jsonl'].join(' && ')));
});

test('a long sweep first says how long it takes, and Ctrl-C ends it', async () => {
  writeFileSync(join(folder, 'long.yaml'), 'nodes: 500');
  const sweep = shell('exec hearsay sim sweep long.yaml --vary loss=0,0.1 --runs 99');
  const [text] = await once(sweep.stderr!, 'data');
  sweep.kill('SIGINT');
  expect(await once(sweep, 'exit')).toEqual([1, null]);
  expect(String(text)).toMatch(/about \d+ .*min on \d+ cores?; add --out FILE/);
});
