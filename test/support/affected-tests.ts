/**
 * Selects the quick and long tests that a change can affect, for `npm test -- --since COMMIT`.
 *
 * Imports alone aren't enough: many tests run the built program, or read fixtures and the manual.
 * The rules for those are heuristics that prefer selecting too much, and CI still runs everything.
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
  /^test\/support\/(seed|exit-code|warnings|equal-bytes|plain-exports)\.ts$/,
  /^test\/support\/(build-first|ensure-built|quiet-reporter)\.ts$/,
];
/** The inputs of the build. */
const BUILT = /^(src|web|scripts|examples\/gossip)\/.*(\.(tsx?|mjs|css|html)|tsconfig.*\.json)$/;
/** Marks test code that uses the build. */
const USES_BUILD = /ensureBuilt|packedPackage|['"`/]dist['"`/]|from 'hearsay['/]/;
/** Tests that use the build without a mark, because `build-first.ts` builds it for them. */
const BUILT_FIRST = /^test\/(kernel|recipes|web)\/.*\.long\.test\.ts$/;
/** Tests that inspect or compile all of the product, whichever part they mention. */
const WHOLE_PRODUCT = /^test\/(package\/|mutations\/|released\/manual|samples\.|new-feature\.)/;

/** Parts that the rest of the product never loads, and how test code mentions each of them. */
const OPTIONAL_PARTS = [
  {
    paths: /^(src\/lab\/|src\/entries\/lab\.|web\/playground\/|examples\/(gossip|scenarios)\/)/,
    mention: /['"`/ ](sim|playground|lab|demo)['"`/ .]/,
  },
  { paths: /^web\/dashboard\//, mention: /dashboard/i },
  { paths: /^(docs|site|scripts\/docs)\/|\.md$/, mention: /\.md\b|docs['/]/ },
];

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
  const references = new Map([...sources].map(([path, text]) => [path, referencesOf(path, text)]));
  return tests.filter((path) => {
    const reached = new Set([path]);
    for (const file of reached) for (const next of references.get(file) ?? []) reached.add(next);
    const code = [...reached].filter(isTestCode).map((file) => sources.get(file) ?? '');
    const test = { path, reached, code: code.join('\n') };
    return changed.some((file) => affects(file, test));
  });
}

interface Test {
  readonly path: string;
  /** The files that it imports or names, directly or indirectly. Includes deleted files. */
  readonly reached: ReadonlySet<string>;
  /** The text of the test and its helpers. */
  readonly code: string;
}

function affects(file: string, { path, reached, code }: Test): boolean {
  if (reached.has(file) || path === 'test/tidy.test.ts') return true;
  if (file.endsWith('.test.ts')) return false;
  const part = OPTIONAL_PARTS.find(({ paths }) => paths.test(file));
  if (BUILT.test(file)) {
    if (WHOLE_PRODUCT.test(path)) return true;
    const usesBuild = BUILT_FIRST.test(path) || USES_BUILD.test(code);
    return usesBuild && (part?.mention.test(code) ?? true);
  }
  if (part?.mention.test(code)) return true;
  // TypeScript helpers are imported. Other files are often read by a computed path.
  if (/^(test|bench)\/.*\.ts$/.test(file)) return false;
  const name = posix.extname(file) === '' ? file : posix.basename(file);
  return code.includes(name) || mayListFolderOf(file, path, code);
}

/** True if the test is in the same area as a fixture or an example, or mentions its folder. */
function mayListFolderOf(file: string, testPath: string, code: string): boolean {
  const [top = '', ...folders] = posix.dirname(file).split('/');
  if (top === 'examples') return code.includes('examples');
  if (folders.length === 0) return false;
  const area = [top, ...folders.slice(0, top === 'src' ? 2 : 1)].join('/');
  return testPath.startsWith(`${area}/`) || code.includes(`${folders.slice(0, 2).join('/')}/`);
}

/** Resolves each path in the text from the file's folder and, for test code, from the root. */
function referencesOf(path: string, text: string): string[] {
  return (text.replaceAll(TYPE_IMPORT, '').match(PATH) ?? []).flatMap((name) => {
    const nearby = posix.join(path, '..', name);
    // The product starts its workers by their compiled names.
    return [nearby, nearby.replace(/\.js$/, '.ts'), ...(isTestCode(path) ? [name] : [])];
  });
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
