/** Uses the packed package on Bun and Deno, and in jest. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { ENTRIES, PackageProject } from './package-project.ts';
import { testRuntime } from './runtime-suite.ts';

const project = new PackageProject();

beforeAll(() => project.install(), BUILD_MS_MAX);

describe.for([
  { name: 'bun', version: '1.5.0' },
  { name: 'deno', version: '2.9.6', flags: ['run', '--allow-all'] },
])('$name', (runtime) => {
  testRuntime(project, runtime);
});

/** Hono 5 and NestJS 12 are ESM-only, so jest can't load them with its defaults. */
const COMMONJS_PEERS = [
  'hono@4',
  ...['common', 'core', 'platform-socket.io', 'websockets'].map((name) => `@nestjs/${name}@11`),
];

describe.for([
  { setup: 'its defaults', flags: [], peers: COMMONJS_PEERS },
  { setup: 'ES modules', flags: ['--experimental-vm-modules'], peers: [] },
])('jest with $setup', ({ flags, peers }) => {
  const app = new PackageProject();
  test('loads all import paths, and runs simulated and real nodes', () => {
    app.install('jest@30.5.2', ...peers);
    app.linkPeers();
    app.write('paths.json', JSON.stringify(ENTRIES.map(({ name }) => name)));
    app.write('app.test.js', readFileSync(new URL('jest-app.cjs', import.meta.url), 'utf8'));
    const jest = [app.tool('jest'), '--json', `--cacheDirectory=${join(app.folder, 'cache')}`];
    const { numPassedTests } = JSON.parse(app.run(process.execPath, ...flags, ...jest));
    expect(numPassedTests).toBe(ENTRIES.length + 5);
  });
});
