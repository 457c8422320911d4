/** Checks the types, commands and features of the packed package on Node.js. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { OPEN_HTTP } from '../support/open-http.ts';
import { Program } from '../support/program.ts';
import { OLDEST_TYPESCRIPT, PackageProject, PEERS } from './package-project.ts';
import { testRuntime } from './runtime-suite.ts';

const project = new PackageProject();
const program = new Program(() => {
  project.install(...OLDEST_TYPESCRIPT);
  return project.main;
});

test.each(['5.4', '7'])('TypeScript %s checks contracts', (version) => {
  const read = (path: string) => readFileSync(join(root, 'test', path), 'utf8');
  const lines = read('package/contract.mts.txt').split('\n');
  project.write('contract.mts', ...lines);
  const { stdout } = project.attempt(
    project.compiler(version),
    ...'--strict --noEmit --skipLibCheck --target es2022 --types node --module nodenext'.split(' '),
    'contract.mts',
  );
  const errors = stdout.trim().split(/\n(?! )/);
  expect(errors.map((error) => [error.split(',')[0], error])).toEqual(
    lines.flatMap((line, index) => {
      const [, words] = line.split('; // error: ');
      return words ? [[`contract.mts(${index + 1}`, expect.stringContaining(words)]] : [];
    }),
  );
});

test("no import path loads code that breaks users' bundlers", () => {
  const folder = join(root, 'dist/bundle/entries');
  const entries = readdirSync(folder).filter((name) => /(?<!^program)\.js$/.test(name));
  const files = new Set(entries.map((name) => join(folder, name)));
  for (const file of files) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/^import .*"(\..*\.js)";$/gm))
      files.add(join(file, '..', path!));
  }
  expect(files).toContain(join(folder, '../live.js'));
  expect(files).not.toContain(join(folder, '../cli.js'));
  expect(readFileSync(join(folder, '../rolldown-runtime.js'), 'utf8')).not.toContain('import.meta');
});

test('the declarations have their comments', () => {
  expect(project.read('node_modules/hearsay/dist/live/join-cluster.d.ts')).toMatch(
    /\*\/\nexport declare function joinCluster/,
  );
});

test('npm installs it beside any version of the optional peers', () => {
  const dependencies = Object.fromEntries(PEERS.map((name) => [name, `file:peers/${name}`]));
  project.write('old/package.json', JSON.stringify({ dependencies }));
  for (const name of PEERS)
    project.write(`old/peers/${name}/package.json`, JSON.stringify({ name, version: '0.1.0' }));
  const flags = ['--prefix=old', '--prefer-offline', '--package-lock-only'];
  project.run('npm', 'install', ...flags, project.tarball);
  expect(project.read('old/package.json')).toContain('"hearsay"');
});

test.each(['sim --help', 'sim advise --nodes 5 --workers 2'])(
  'hearsay %s prints the same as before bundling',
  (command) => {
    const run = (main: string) => project.run('node', main, ...command.split(' '));
    expect(run(project.main)).toBe(run(join(root, 'dist', 'cli', 'main.js')));
  },
);

test('the agent serves its dashboard', async () => {
  const { http } = await program.agent('a', OPEN_HTTP);
  expect(await (await fetch(http!)).text()).toContain('<script');
});

describe('node', () => {
  testRuntime(project, { name: 'node' });
});
