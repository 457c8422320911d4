/** Uses the packed package with each supported TypeScript configuration and bundler. */
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';
import {
  ENTRIES,
  LATER_OUTPUT,
  OLDEST_TYPESCRIPT,
  PackageProject,
  PEERS,
} from './package-project.ts';

const TOOLS = [...OLDEST_TYPESCRIPT, 'esbuild@0.28.2', 'webpack@5.114.2', '@vercel/nft@1.11.23'];
const project = new PackageProject();
const program = new Program(() => {
  project.install(...TOOLS);
  return project.main;
});
const IMPORTS = ENTRIES.map(({ name }, index) => `import * as entry${index} from '${name}';`);

test.each([
  ['5.4', 'node16', 'node16', ['a.mts', 'a.cts']],
  ['5.4', 'bundler', 'esnext', ['a.ts']],
  ['5.4', 'node10', 'commonjs', ['a.ts']],
  ['7', 'node16', 'node16', ['a.mts', 'a.cts']],
  ['7', 'nodenext', 'nodenext', ['a.mts', 'a.cts']],
  ['7', 'bundler', 'esnext', ['a.ts']],
])('TypeScript %s accepts the types with %s', (version, resolution, module, files) => {
  for (const file of files) {
    project.write(
      file,
      ...IMPORTS,
      `import { joinCluster, type Cluster } from 'hearsay';`,
      `export const cluster: Promise<Cluster> = joinCluster({ name: 'a' });`,
      'joinCluster({ name: 1 });',
    );
  }
  const { stdout } = project.attempt(
    project.compiler(version),
    ...'--strict --noEmit --skipDefaultLibCheck --target es2022 --types node'.split(' '),
    ...`--module ${module} --moduleResolution ${resolution}`.split(' '),
    ...files,
  );
  const errors = stdout
    .split(/\n(?! )/)
    .filter((error) => /error TS/.test(error) && !isFromAdaptedLibrary(error));
  // The wrong name is reported, so the types are not `any`.
  expect(errors).toEqual(
    files.map(() => expect.stringMatching(/^a\..*'number' is not assignable/s)),
  );
});

describe.each(['5.4', '7'])('TypeScript %s without the types of Node.js', (version) => {
  test.each([
    ['hearsay/client', ['es2022']],
    ['hearsay/testing', ['es2022']],
    ['hearsay', ['es2022']],
    ['hearsay', ['es2022', 'dom']],
  ])('accepts %s with the libraries %j', (path, lib) => {
    project.write('bare/a.mts', `export * from '${path}';`);
    const compilerOptions = { strict: true, module: 'nodenext', lib, types: [] };
    project.write('bare/tsconfig.json', JSON.stringify({ compilerOptions }));
    const tsc = project.compiler(version);
    const files = project.run(
      tsc,
      '-p',
      'bare',
      '--noEmit',
      '--skipDefaultLibCheck',
      '--listFiles',
    );
    expect(files).toContain('hearsay/dist/entries/');
    expect(files).not.toContain('@types/node');
  });
});

/** An adapter may need the types of the library that it adapts. The types of Hono need 5.7. */
function isFromAdaptedLibrary(error: string): boolean {
  if (/^node_modules\/hono\/.*'Uint8Array' is not generic/.test(error)) return true;
  return PEERS.includes(/\/adapters\/.*module '(.*?)'/.exec(error)?.[1] ?? '');
}

test('a file tracer copies the files that `require` loads', () => {
  project.write('required.cjs', `console.log(typeof require('hearsay').joinCluster);`);
  project.run(project.tool('nft'), 'build', 'required.cjs');
  expect(project.run('node', 'dist/required.cjs')).toBe('function\n');
});

describe('a bundle with all import paths joins a cluster', () => {
  beforeAll(() => {
    project.linkPeers();
    // NestJS itself cannot be bundled without a list of its optional packages.
    const imports = IMPORTS.filter((line) => !line.includes('nestjs'));
    project.write(
      'app.mjs',
      ...imports,
      `import './join.mjs';`,
      `globalThis.kept = [${imports
        .join()
        .match(/entry\d+/g)!
        .join()}];`,
    );
    project.write(
      'join.mjs',
      `import { joinCluster } from 'hearsay';`,
      'const [seed, key] = process.argv.slice(2);',
      `const identity = key && { key, trust: 'members: 1\\nroles:' };`,
      `joinCluster({ name: 'b', bind: '127.0.0.1:0', seeds: [seed], identity }).then((node) => {`,
      '  console.log(String(node.members.size));',
      '  return node.leave();',
      '}, (error) => console.log(error.message));',
    );
    project.write(
      'webpack.cjs',
      `const output = { path: process.argv[2], filename: 'webpack.cjs' };`,
      `const options = { entry: './app.mjs', mode: 'production', target: 'node', output };`,
      'const [optimization, externals] = [{ minimize: false }, /^next\\b/];',
      `require('webpack')({ ...options, optimization, externals, externalsType: 'commonjs' }, `,
      '(error, stats) => {',
      `  if (error || stats.hasErrors()) throw error ?? new Error(stats.toString('errors-only'));`,
      '});',
    );
  });

  // This folder has no node_modules. Next.js stays external, because it is not installed.
  const out = (file: string) => join(program.folder, file);
  const esbuild = (entry: string, file: string, ...flags: string[]) => [
    project.tool('esbuild'),
    entry,
    '--bundle',
    '--platform=node',
    '--external:next',
    `--outfile=${out(file)}`,
    ...flags,
  ];
  const rolldown = (entry: string, file: string) => [
    join(root, 'node_modules', '.bin', 'rolldown'),
    entry,
    '--platform=node',
    `--file=${out(file)}`,
  ];
  const require = `process.getBuiltinModule('module').createRequire(import.meta.url)`;
  const banner = `--banner:js=const require = ${require};`;

  test('the main path needs no `require` in an ES module of esbuild', async () => {
    const [command, ...args] = esbuild('join.mjs', 'join.mjs', '--format=esm');
    project.run(command!, ...args);
    const { address } = await program.agent('a');
    expect(project.run('node', out('join.mjs'), address)).toBe('2\n');
  });

  test.each([
    ['later-esbuild.mjs', esbuild('later.mjs', 'later-esbuild.mjs', '--format=esm')],
    ['later-rolldown.mjs', rolldown('later.mjs', 'later-rolldown.mjs')],
  ])('%s contains the modules that are loaded at their first use', (file, [command, ...args]) => {
    project.writeLaterProgram();
    project.run(command!, ...args);
    expect(project.run('node', out(file))).toBe(LATER_OUTPUT);
  });

  test.each([
    ['esbuild.cjs', esbuild('app.mjs', 'esbuild.cjs')],
    ['esbuild.mjs', esbuild('app.mjs', 'esbuild.mjs', '--format=esm', banner)],
    ['rolldown.mjs', rolldown('app.mjs', 'rolldown.mjs')],
    ['webpack.cjs', ['node', 'webpack.cjs', program.folder]],
  ])('%s, and it contains the YAML parser', async (file, [command, ...args]) => {
    project.run(command!, ...args);
    const { address } = await program.agent('a');
    expect(project.run('node', out(file), address)).toBe('2\n');
    const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
    expect(project.run('node', out(file), address, key)).toMatch(/:1:10: members: /);
  });
});
