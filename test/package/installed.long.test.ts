/** Uses the packed package in another project. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, test } from 'vitest';
import { BUILD_MS_MAX, root } from '../support/ensure-built.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { DEPENDENCIES, ENTRIES, LATER_OUTPUT, PackageProject, PEERS } from './package-project.ts';

/** Captures the specifier of an `import` or `require`, unless it is a relative path. */
const IMPORT = /(?:^(?:im|ex)port (?:[^'";]* from )?|\b(?:import|require)\()['"]([^.'"][^'"]*)/gm;

const project = new PackageProject();

beforeAll(() => project.install(), BUILD_MS_MAX);

test('the program of the README runs in another project and leaves on SIGTERM', async () => {
  project.writeReadmeProgram();
  const env = { ...process.env, ...ownHomeEnv(project.folder) };
  const app = spawn(process.execPath, ['app.mjs'], { cwd: project.folder, env });
  const ended = once(app, 'exit');
  for await (const line of createInterface(app.stdout)) {
    if (line === `tick from ${app.pid}`) app.kill('SIGTERM');
  }
  expect(await ended).toEqual([0, null]);
});

test('an uncaught error is short, and its stack leads to functions and source files', () => {
  project.write(
    'wrong.mjs',
    `import { joinCluster } from 'hearsay';`,
    'await joinCluster({ x: 1 });',
  );
  const { stderr } = project.attempt('node', 'wrong.mjs');
  expect(stderr).toMatch(/UsageError.*at parseOptions .*at (async )?joinCluster /s);
  expect(stderr.length).toBeLessThan(3000);
  const frames = [...stderr.matchAll(/at (?:async )?(\w+) \(file:(.*\/hearsay\/.*):(\d+):\d+\)/g)];
  expect(frames).not.toEqual([]);
  for (const [, name, file, line] of frames) {
    const above = readFileSync(file!, 'utf8').split('\n').slice(0, Number(line));
    const source = sourcesIn(above.join('\n')).at(-1)!;
    expect(readFileSync(join(root, 'src', source), 'utf8')).toContain(`function ${name}`);
  }
});

test(`import 'hearsay' loads the library, and of the rest only what its names need`, () => {
  project.write(
    'loaded.mjs',
    `import { Session } from 'node:inspector';`,
    'const session = new Session();',
    'session.connect();',
    `session.on('Debugger.scriptParsed', ({ params }) => console.log(params.url));`,
    `session.post('Debugger.enable');`,
    `await import('hearsay');`,
  );
  const urls = project.run('node', 'loaded.mjs');
  expect(new Set(urls.match(/(?<=node_modules\/)[^/]+/g))).toEqual(new Set(['hearsay']));
  const sources = urls
    .match(/^file:.*\/node_modules\/hearsay\/.*/gm)!
    .flatMap((url) => sourcesIn(readFileSync(new URL(url), 'utf8')));
  const library = /^(core|membership|features|cluster|live)\//;
  expect(sources.filter((source) => !library.test(source)).toSorted()).toEqual([
    'systems/observe/cluster-observer.ts',
    'systems/observe/member-changes.ts',
    'systems/observe/observe-cluster.ts',
    'systems/observe/observe-options.ts',
    'systems/observe/observe-tls.ts',
    'systems/observe/typed-events.ts',
    'systems/serf/live/encryption.ts',
    'systems/serf/live/join-serf.ts',
    'systems/serf/live/msgpack.ts',
    'systems/serf/live/serf-node.ts',
    'systems/serf/live/tags.ts',
  ]);
});

test.each(['--experimental-require-module', '--no-experimental-require-module'])(
  'the rest is loaded at its first use, with %s',
  (flag) => {
    project.writeLaterProgram();
    expect(project.run('node', flag, 'later.mjs')).toBe(LATER_OUTPUT);
  },
);

test("Chinese tables line up where require can't load an ES module", () => {
  const line = 'node_modules/hearsay/dist/cli/main.js sim rumor --nodes 10,20 --runs 1 --lang zh';
  expect(project.run('node', '--no-experimental-require-module', ...line.split(' '))).toMatch(
    /^-{6} {2}-/m, // Under 节点数, which is six columns wide.
  );
});

test('import and require share their classes across import paths', () => {
  project.writeSharingProgram();
  expect(project.run('node', 'same.cjs')).toBe('true\n');
});

test('the command finds a packed example and draws its chart', () => {
  const example = join('examples', 'scenarios', 'crash-under-loss.yaml');
  const packed = join('node_modules', 'hearsay', example);
  expect(project.attempt(project.main, 'sim', 'run', example).stderr).toContain(`use ${packed}`);
  project.run(project.main, 'sim', 'run', packed, '--nodes=20', '--runs=1', '--chart=a.svg');
  expect(project.read('a.svg')).toContain('role-mark');
});

describe('dependencies', () => {
  const declared = [...Object.keys(DEPENDENCIES), ...PEERS];

  test('they all accept patch releases', () => {
    expect(Object.entries(DEPENDENCIES).filter(([, range]) => !/^[\^~]/.test(range))).toEqual([]);
  });

  test('no package is both bundled and installed', () => {
    const bundled = [
      ...packagesIn(/^bundle.*\.c?js$/, /^\/\/ \S*node_modules\/(.*)/gm),
      ...packagesIn(/LICENSES\.txt$/, /^(\S+) [\d.]+ \(/gm), // Vega is minified.
    ];
    expect(bundled).toEqual(expect.arrayContaining(['zod', 'vega']));
    const lockfile = project.read('package-lock.json');
    expect(bundled.filter((name) => lockfile.includes(`node_modules/${name}"`))).toEqual([]);
  });

  test('the code imports every dependency, and no undeclared package', () => {
    const imported = packagesIn(/^bundle.*\.c?js$/, IMPORT);
    expect(imported.filter((name) => !PEERS.includes(name))).toEqual(Object.keys(DEPENDENCIES));
  });

  // With `skipLibCheck`, a type from a missing package would silently become `any`.
  test('the declarations import no undeclared package', () => {
    const imported = packagesIn(/\.d\.c?ts$/, IMPORT);
    expect(imported).toContain('fastify');
    expect(imported.filter((name) => !declared.includes(name))).toEqual([]);
  });
});

test('all but the adapters load without the optional peers', () => {
  expectExports(ENTRIES.filter(({ isAdapter }) => !isAdapter));
});

describe('with the optional peers', () => {
  beforeAll(() => project.linkPeers());

  test('the adapters load', () => {
    const adapters = ENTRIES.filter(({ isAdapter }) => isAdapter);
    const hasEsmPeer = ({ name }: { name: string }) => /hono|nestjs/.test(name);
    expectExports(adapters.filter((entry) => !hasEsmPeer(entry)));
    expectExports(adapters.filter(hasEsmPeer), false);
  });
});

/** Returns the sorted names of the packages that `specifier` captures in the installed `files`. */
function packagesIn(files: RegExp, specifier: RegExp): string[] {
  const dist = join('node_modules', 'hearsay', 'dist');
  const names = readdirSync(join(project.folder, dist), { encoding: 'utf8', recursive: true })
    .filter((file) => files.test(file))
    .flatMap((file) => [...project.read(join(dist, file)).matchAll(specifier)])
    .map(([, path]) => /^(@[^/]+\/)?[^/]+/.exec(path!)![0]);
  return [...new Set(names)].filter((name) => !isBuiltin(name)).toSorted();
}

/** Paths in src/ of the modules in a chunk. A comment names each of them. */
function sourcesIn(code: string): string[] {
  return code.match(/(?<=^\/\/ src\/).*/gm) ?? [];
}

/** Compares the exports and their function names with those before bundling. */
function expectExports(entries: typeof ENTRIES, isCommonJs = true): void {
  const load = (how: string, paths: string[], ...flags: string[]): string => {
    project.write(
      'load.cjs',
      `Promise.all(process.argv.slice(2).map((path) => ${how}(path))).then((modules) => {`,
      '  for (const [key, value] of modules.flatMap(Object.entries))',
      `    if (key !== '__esModule') console.log(key, typeof value, value?.name);`,
      '});',
    );
    return project.run('node', ...flags, 'load.cjs', ...paths);
  };
  const names = entries.map(({ name }) => name);
  const files = entries.map(({ compiled }) => compiled);
  const wanted = load('import', files);
  expect(wanted).toContain(' function ');
  expect(load('import', names)).toBe(wanted);
  expect(load('require', names)).toBe(wanted);
  // Selects the CommonJS form.
  if (isCommonJs) expect(load('require', names, '--no-experimental-require-module')).toBe(wanted);
}
