/**
 * Selects the quick and long tests of the changed folders, for `npm test -- --since COMMIT`.
 *
 * Nearly every test loads nearly all of the product, so its imports aren't followed. A change can
 * therefore break a test that isn't selected, which `npm test` or CI then finds.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** The text of each code file, by its path from the project's root. */
export type Sources = ReadonlyMap<string, string>;

/** Settings and setup files that apply to every test. */
const GLOBAL = [
  /^(package(-lock)?\.json|vitest\.config\.ts|(src\/)?tsconfig(\.base)?\.json)$/,
  /^scripts\/(test|checkout)\.mjs$/,
  /^test\/support\/(seed|exit-code|warnings|equal-bytes)\.ts$/,
  /^test\/support\/(build-first|ensure-built|quiet-reporter)\.ts$/,
];
/** Quick tests that read every source file. */
const ALWAYS = new Set(['test/tidy.test.ts', 'test/mutations/mutations.test.ts']);
/** The tests of the folders that have none of their own. */
const TESTED_BY = [
  [/^web\//, 'test/web/'],
  [/^(src\/entries|scripts)\//, 'test/package/'],
  [/^examples\//, 'test/examples.'],
  [/^(docs\/(guide|recipes)\/|README)/, 'test/samples.'],
] as const;

const CODE = /\.(tsx?|[cm]?js)$/;
const TYPE_IMPORT = /^(import|export) type [^;]*;/gm;
/** A string that may be a file's path, such as an import or the script of a child process. */
const PATH = /(?<=['"`])[\w./-]+\.\w+(?=['"`])/g;

/** Lists the committed, uncommitted and untracked changes. Undefined if the commit is unknown. */
export function changedSince(root: string, commit: string): string[] | undefined {
  const verify = ['rev-parse', '--verify', '--end-of-options', `${commit}^{commit}`];
  const { status, stdout } = spawnSync('git', verify, { cwd: root, encoding: 'utf8' });
  if (status !== 0) return undefined;
  return [
    // A rename counts under both names, because a file may still refer to the old one.
    ...listFiles(root, 'diff', '--name-only', '--no-renames', '--relative', stdout.trim()),
    ...listFiles(root, 'ls-files', '--others', '--exclude-standard'),
  ];
}

export function readSources(root: string): Sources {
  const paths = listFiles(root, 'ls-files', '--cached', '--others', '--exclude-standard');
  const present = paths.filter((path) => CODE.test(path) && existsSync(join(root, path)));
  return new Map(present.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

export function quickAndLongTests(sources: Sources): string[] {
  return [...sources.keys()].filter((path) => /(?<!\.(full|peers))\.test\.ts$/.test(path));
}

export function affectedTests(sources: Sources, changed: readonly string[]): string[] {
  const tests = quickAndLongTests(sources);
  if (changed.some((file) => GLOBAL.some((pattern) => pattern.test(file)))) return tests;
  const references = new Map(
    [...sources]
      .filter(([path]) => isTestCode(path))
      .map(([path, text]) => [path, referencesOf(path, text)]),
  );
  return tests.filter((test) => {
    const reached = new Set([test]);
    for (const file of reached) for (const next of references.get(file) ?? []) reached.add(next);
    return changed.some((file) => ALWAYS.has(test) || reached.has(file) || isTestOf(file, test));
  });
}

/**
 * True if the test belongs to the file's *part*: a folder such as `src/features/ring` or
 * `test/lab`, with all below it. `test/NAME` also belongs to each source part with that name.
 */
function isTestOf(file: string, test: string): boolean {
  if (TESTED_BY.some(([paths, start]) => paths.test(file) && test.startsWith(start))) return true;
  // Tests and their helpers are imported. Fixtures are often read by a computed path.
  if (isTestCode(file) && file.endsWith('.ts')) return false;
  const part = partOf(file);
  const isSource = file.startsWith('src/');
  return partOf(test) === part || (isSource && partOf(test) === `test/${posix.basename(part)}`);
}

function partOf(path: string): string {
  const folders = path.split('/').slice(0, -1);
  return folders.slice(0, folders[0] === 'src' ? 3 : 2).join('/');
}

/** Resolves each path in the text from the file's folder, and from the root. */
function referencesOf(path: string, text: string): string[] {
  const names = text.replaceAll(TYPE_IMPORT, '').match(PATH) ?? [];
  return names.flatMap((name) => [posix.join(path, '..', name), name]);
}

function isTestCode(path: string): boolean {
  return /^(test|bench|examples)\/|\.test\.ts$/.test(path);
}

function listFiles(root: string, command: string, ...args: string[]): string[] {
  const options = { cwd: root, encoding: 'utf8', maxBuffer: Infinity } as const;
  return execFileSync('git', [command, '-z', ...args, '--'], options)
    .split('\0')
    .filter((path) => path !== '');
}
