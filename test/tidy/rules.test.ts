/** Every check of the tidy test, held against a planted violation and against its innocent twin. */
import { describe, expect, test } from 'vitest';
import { bannedNames } from './banned-names.ts';
import { forbiddenImports, ownIndexImports } from './imports.ts';
import { deadLinks, unpackedLinks } from './links.ts';
import { lockfileHoles, machineTraces } from './machine-paths.ts';
import { longLines } from './long-lines.ts';
import { type Problem, type Source, sourceOf } from './source.ts';
import { translationGaps } from './translations.ts';

type Check = (sources: readonly Source[]) => Problem[];
const whats = (problems: readonly Problem[]): string[] => problems.map(({ what }) => what);

/** Problems that a check finds in a file with this text. */
function complaints(check: Check, path: string, text: string): string[] {
  return whats(check([sourceOf(path, text)]));
}

describe('imports', () => {
  const typeFrom = (to: string) => `import type { B } from '${to}';`;

  test.each([
    ['core/a.ts', typeFrom('../membership/b.ts')],
    ['core/a.ts', `import { readFileSync } from 'node:fs';`],
    ['core/a.ts', typeFrom('./b.test.ts')],
    ['core/a.ts', typeFrom('./b.js')],
    ['core/bytes/a.ts', `type B = import('../../sim/b.ts').B;`],
    ['membership/a.ts', typeFrom('../features/kit/b.ts')],
    ['features/kit/a.ts', typeFrom('../state/b.ts')],
    ['features/state/api/a.ts', typeFrom('../../topics/b.ts')],
    ['features/state/a.ts', typeFrom('../../cluster/b.ts')],
    ['cluster/a.ts', typeFrom('../live/b.ts')],
    ['cluster/a.ts', `import 'hono';`],
    ['cluster/a.ts', `const b = await import(name);`],
    ['sim/a.ts', `const b = import('../systems/x/index.ts');`],
    ['sim/a.ts', typeFrom('../membership/b.ts')],
    ['sim/testing/a.ts', typeFrom('../../live/b.ts')],
    ['live/a.ts', typeFrom('../sim/b.ts')],
    ['live/net/a.ts', typeFrom('../../cluster/b.ts')],
    ['systems/x/a.ts', `export { b } from './live/b.ts';`],
    ['adapters/a.ts', typeFrom('../agent/b.ts')],
    ['agent/a.ts', typeFrom('../systems/x/b.ts')],
    ['cli/a.ts', typeFrom('../lab/b.ts')],
    ['cli/a.ts', typeFrom('../entries/hearsay.ts')],
    ['cli/a.ts', typeFrom('../../test/b.ts')],
    ['cli/text/a.ts', typeFrom('../flags.ts')],
    ['cli/commands/a.ts', typeFrom('./b.ts')],
    ['lab/a.ts', typeFrom('./pool/b.ts')],
    ['lab/a.ts', typeFrom('./cli/b.ts')],
    ['lab/measures/a.ts', typeFrom('../scenario/b.ts')],
    ['lab/studies/burst/a.ts', typeFrom('../../verify/search/b.ts')],
    ['lab/cli/text/a.ts', typeFrom('../charts/b.ts')],
    ['lab/cli/search/a.ts', typeFrom('../scenario/b.ts')],
    ['lab/cli/commands/a.ts', typeFrom('../b.ts')],
    ['lab/playground/a.ts', typeFrom('./lessons/b.ts')],
    ['lab/unlisted/a.ts', typeFrom('../basics/b.ts')],
    ['entries/a.ts', `export * from '../core/b.ts';`],
    ['membership/swim/a.ts', typeFrom('../mass-failure/b.ts')],
    ['membership/crash-evidence/a.ts', typeFrom('../mass-failure/b.ts')],
    ['membership/list/a.ts', typeFrom('../b.ts')],
    ['features/send/a.ts', typeFrom('../../membership/swim/b.ts')],
    ['features/state/table/a.ts', typeFrom('../sync/b.ts')],
    ['features/topics/overlay/a.ts', typeFrom('../b.ts')],
    ['features/locks/a.ts', typeFrom('./api/b.ts')],
    ['features/locks/unlisted/a.ts', typeFrom('../contract/b.ts')],
    ['other/a.ts', ``],
  ])('%s may not have: %s', (path, text) => {
    expect(complaints(forbiddenImports, `src/${path}`, text)).toHaveLength(1);
  });

  test.each([
    ['core/a.ts', `// import 'node:fs'\nconst b = "import '../live/b.ts'";`],
    ['core/a.test.ts', `import { b } from '../sim/b.ts'; import 'node:fs';`],
    ['features/topics/overlay/a.ts', typeFrom('../wire/b.ts') + typeFrom('../../kit/c.ts')],
    ['features/services/api/a.ts', typeFrom('../b.ts') + typeFrom('../../kit/c.ts')],
    ['sim/testing/a.ts', typeFrom('../../cluster/b.ts')],
    ['systems/x/live/a.ts', typeFrom('../../../live/net/b.ts') + typeFrom('../../observe/c.ts')],
    ['lab/pool/a.ts', `import { Worker } from 'node:worker_threads'; import '../b.ts';`],
    ['lab/cli/a.ts', `import { b } from '../../cli/b.ts'; await import(name);`],
  ])('%s may have: %s', (path, text) => {
    expect(complaints(forbiddenImports, `src/${path}`, text)).toEqual([]);
  });

  test('an index is not imported from inside its folder', () => {
    const check = (path: string, from: string) =>
      complaints(ownIndexImports, path, `import { b } from '${from}';`);
    expect(check('src/core/a.ts', './index.ts')).toHaveLength(1);
    expect(check('src/core/bytes/a.ts', '../index.ts')).toHaveLength(1);
    expect(check('src/systems/x/a.ts', '../y/index.ts')).toEqual([]);
    expect(check('src/sim/queue/a.ts', '../../core/index.ts')).toEqual([]);
  });
});

describe('bans', () => {
  test.each([
    ['Math.random()', 'Math.random'],
    ['Math.log(x)', 'Math.log'],
    ["Math['pow'](x, 2)", 'Math.pow'],
    ['Math[name](x)', 'Math.[…]'],
    ['const { hypot } = Math', 'Math as a value'],
    ['const m = Math; m.random()', 'Math as a value'],
    ['x ** y', '** whose exponent is no integer literal'],
    ['x ** 0.5', '** whose exponent is no integer literal'],
    ['x **= y', '** whose exponent is no integer literal'],
    ['new Date()', 'Date'],
    ['let when: Date', 'Date'],
    ['Date.now()', 'Date'],
    ['new Intl.Collator()', 'Intl'],
    ['a.localeCompare(b)', 'localeCompare'],
    ['n.toLocaleString()', 'toLocaleString'],
    ['new WeakRef(x)', 'WeakRef'],
    ['new FinalizationRegistry(f)', 'FinalizationRegistry'],
    ['async function f() {}', 'async'],
    ['const f = async () => 1', 'async'],
    ['class A { async f() {} }', 'async'],
    ['await x', 'await'],
    ['for await (const y of x);', 'await'],
    ['Promise.resolve(1)', 'Promise'],
    ['new Promise(f)', 'Promise'],
    ['setTimeout(f, 1)', 'setTimeout'],
    ['setInterval(f, 1)', 'setInterval'],
    ['setImmediate(f)', 'setImmediate'],
    ['queueMicrotask(f)', 'queueMicrotask'],
    ['performance.now()', 'performance'],
    ['process.env', 'process'],
    ['const { env } = process', 'process'],
    ['({ process })', 'process'],
    ['Buffer.alloc(1)', 'Buffer'],
    ['console.log(1)', 'console'],
    ["globalThis['process']", 'globalThis'],
    ['crypto.randomUUID()', 'crypto'],
  ])('%s', (text, name) => {
    expect(complaints(bannedNames, 'src/sim/a.ts', text)).toContain(`sim uses ${name}`);
  });

  test.each(['core', 'membership', 'features/x', 'cluster/protocol', 'systems', 'sim', 'lab'])(
    '%s is pure',
    (folder) => {
      expect(complaints(bannedNames, `src/${folder}/x/a.ts`, 'await x')).toHaveLength(1);
    },
  );

  test.each([
    '// Math.random() and new Date(), await process\n',
    "const text = 'Date.now() localeCompare Promise';",
    'const text = `Math.random ${1} async`;',
    'Math.abs(x) + Math.imul(x, y) + Math.sqrt(x) + Math.PI',
    'x ** 2; 2n ** 64n;',
    'class A { process() {} Date = 1; }',
    'network.process(); trace.performance; row.Date;',
    'const process = 1; use(process);',
    'function f(performance: number) { return performance; }',
    'import { console } from "./b.ts"; console.log();',
    'interface Host { stop(): Promise<void>; readonly crypto: number }',
    'const row = { Date: 1, process: 2 };',
  ])('innocent: %s', (text) => {
    expect(complaints(bannedNames, 'src/core/a.ts', text)).toEqual([]);
  });

  test('api and testing may use promises, but not timers or random numbers', () => {
    const text = 'async function f() { await Promise.all([]); Math.log(2); }';
    expect(complaints(bannedNames, 'src/features/x/api.ts', text)).toEqual([]);
    expect(complaints(bannedNames, 'src/features/x/api.ts', 'setTimeout(f)')).toHaveLength(1);
    expect(complaints(bannedNames, 'src/features/x/api.ts', 'Math.random()')).toHaveLength(1);
    expect(complaints(bannedNames, 'src/features/x/api.ts', 'setImmediate(f)')).toHaveLength(1);
    expect(complaints(bannedNames, 'src/sim/testing/a.ts', 'setImmediate(f)')).toEqual([]);
  });

  test('net, lab/pool, tests and benchmarks may use all names', () => {
    for (const path of [
      'src/live/net/a.ts',
      'src/lab/pool/a.ts',
      'src/core/a.test.ts',
      'bench/a.ts',
    ]) {
      expect(complaints(bannedNames, path, 'await Promise.all([Date.now()])')).toEqual([]);
    }
  });
});

test('limits the length of a line, except with a URL', () => {
  expect(complaints(longLines, 'src/a.ts', `// ${'x'.repeat(98)}`)).toHaveLength(1);
  expect(complaints(longLines, 'src/a.ts', `// ${'…'.repeat(97)}`)).toEqual([]);
  expect(complaints(longLines, 'src/a.ts', `// https://a.example/${'x'.repeat(98)}`)).toEqual([]);
});

test('finds broken links', () => {
  const exists = (path: string) => path === 'docs/here.md';
  const check = (text: string) => whats(deadLinks([{ ...sourceOf('docs/a.md', text) }], exists));
  expect(check('[a](gone.md) and\n[b](../gone.md#x "t")\n\n[c]: gone.md')).toHaveLength(3);
  expect(check('[a](here.md#x), [b](#top), [c](https://a.example/), `[d](gone.md)`')).toEqual([]);
  expect(check('```\n[a](gone.md)\n```\n')).toEqual([]);
});

test('finds links to files that are not packed', () => {
  const check = (path: string, text: string) =>
    whats(unpackedLinks([sourceOf(path, text)], ['docs', 'src', '!src/**/*.test.ts', 'A.md']));
  expect(check('A.md', '[a](test/README.md), [b](src/b/a.test.ts)')).toHaveLength(2);
  expect(check('docs/a.md', '[a](../A.md), [b](../src/b/a.ts), [c](../README.md)')).toEqual([]);
  expect(check('test/README.md', '[a](a.ts)')).toEqual([]);
});

test('finds paths and registries of a machine', () => {
  const check = (text: string) => whats(machineTraces([sourceOf('a.md', text)], 'mirror.example'));
  const slash = '/'; // The check must not match this file.
  for (const folder of ['work', 'root', 'home']) {
    expect(check(`see ${slash}${folder}/x`)).toHaveLength(1);
    expect(check(`src${slash}${folder}/x`)).toEqual([]);
  }
  expect(check(`https:${slash}/${['registry', 'npmjs', 'org'].join('.')}/a`)).toHaveLength(1);
  expect(check('from mirror.example:80')).toHaveLength(1);
  expect(check('https://github.com/a/b and registry.register(x)')).toEqual([]);
});

test('finds missing packages and registries in the lockfile', () => {
  const parent = { optionalDependencies: { b: '1' } };
  expect(lockfileHoles({ packages: { 'node_modules/a': parent } })).toHaveLength(1);
  expect(lockfileHoles({ packages: { a: parent, 'node_modules/b': {} } })).toEqual([]);
  expect(lockfileHoles({ packages: { a: { resolved: 'x' } } })).toHaveLength(1);
});

describe('translations', () => {
  const original = '# A\n\n```sh\nnpm start # runs\n```\n\n| a | b |\n';
  const gaps = (text: string): string[] =>
    whats(translationGaps([sourceOf('a.md', original), sourceOf('a.zh-CN.md', text)]));

  test('accepts a translation with the same parts', () => {
    expect(gaps('# 甲\n文\n```sh\nnpm start # 运行\n```\n\n| 甲 | 乙 |\n')).toEqual([]);
  });

  test.each([
    ['## 甲\n', 'a.md has here: a heading #'],
    ['# 甲\n```sh\nnpm test\n', 'a.md has here: npm start'],
    ['# 甲\n```sh\nnpm start\n```\n| 甲 |\n', 'a.md has here: a table row of 2 cells'],
    [`${original}## 乙\n`, 'a.md has here: nothing more'],
  ])('%j', (text, what) => {
    expect(gaps(text)).toEqual([what]);
  });
});
