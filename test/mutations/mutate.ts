/** Loads the compiled product with one changed line. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LockRunKind } from '../../src/lab/verify/locks/lock-search.ts';

export interface Mutation {
  readonly id: string;
  /** Effect of the bug. */
  readonly what: string;
  /** Path below `src/`. */
  readonly file: string;
  /** Occurs exactly once in the source and in its compiled file, ignoring white space. */
  readonly text: string;
  readonly instead: string;
  /** A command of scenarios that the bug needs. It speeds up the search for a first recording. */
  readonly command?: string;
  /** The fault set of `sim search` that finds the bug, if it needs a special one. */
  readonly faults?: 'bursts';
  /** The checker that must report a regression, an application bug, or a liveness bug in locks. */
  readonly checker?: string;
  /** True if it undoes a fix. Its scenario is in `test/lab/found/`, and the search may miss it. */
  readonly isRegression?: boolean;
  /** For a bug that `sim locks` finds instead of `sim search`: the kind that finds it soonest. */
  readonly kind?: LockRunKind;
}

/**
 * Returns the exports of some modules, with the bug if one is given. Only the changed module and
 * those that import it are loaded anew. All bugs share the others, which V8 has already optimised.
 *
 * @param root folder of the project, which must be compiled
 * @param files paths below `src/`
 */
export function load(root: string, files: readonly string[], mutation?: Mutation): unknown {
  const compiled = (file: string): string => join(root, 'dist', file.replace(/\.ts$/, '.js'));
  const entries = files.map(compiled);
  if (mutation === undefined) return exportsOf(entries);
  const changed = compiled(mutation.file);
  const copied = dependentsOf(changed, entries);
  // Inside the project, so that the copies find its packages.
  mkdirSync(join(root, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(root, '.cache', 'planted-'));
  const placeOf = (path: string): string =>
    copied.has(path) ? join(folder, relative(root, path)) : path;
  try {
    for (const path of copied) {
      const code = readFileSync(path, 'utf8').replaceAll(IMPORT, (specifier) =>
        JSON.stringify(pathToFileURL(placeOf(resolved(path, specifier)))),
      );
      mkdirSync(dirname(placeOf(path)), { recursive: true });
      writeFileSync(placeOf(path), path === changed ? replaced(code, mutation) : code);
    }
    return exportsOf(entries.map(placeOf));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Writes a package whose import path `hearsay` has the bug, for tests that start processes. The
 * caller removes the folder that it returns.
 */
export function plantInPackage(root: string, mutation: Mutation): string {
  mkdirSync(join(root, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(root, '.cache', 'planted-'));
  const filter = (path: string): boolean => !/\.(ts|map)$|[\\/]dist[\\/]bundle$/.test(path);
  cpSync(join(root, 'dist'), join(folder, 'dist'), { recursive: true, filter });
  const manifest = { name: 'hearsay', type: 'module', exports: './dist/entries/hearsay.js' };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  const changed = join(folder, 'dist', mutation.file.replace(/\.ts$/, '.js'));
  writeFileSync(changed, replaced(readFileSync(changed, 'utf8'), mutation));
  return folder;
}

/** Counts a text in another one, ignoring white space. */
export function occurrences(whole: string, text: string): number {
  return [...whole.matchAll(patternOf(text))].length;
}

/** Plants a bug in the code of its file. @throws Error unless its text occurs exactly once */
export function replaced(whole: string, { text, instead }: Mutation): string {
  if (occurrences(whole, text) !== 1) throw new Error(`this text must occur once: ${text}`);
  return whole.replace(patternOf(text), () => instead);
}

/** Escapes a string for use in a regular expression. */
export function escaped(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}

function exportsOf(paths: readonly string[]): unknown {
  return Object.assign({}, ...paths.map((path) => createRequire(import.meta.url)(path)));
}

/** A module, and all modules through which the entries import it. */
function dependentsOf(changed: string, entries: readonly string[]): Set<string> {
  const reached = new Set(entries);
  for (const path of reached) for (const imported of importsOf(path)) reached.add(imported);
  if (!reached.has(changed)) throw new Error(`the search does not import ${changed}`);
  const dependents = new Set([changed]);
  for (const dependent of dependents) {
    for (const path of reached) if (importsOf(path).includes(dependent)) dependents.add(path);
  }
  return dependents;
}

function importsOf(path: string): readonly string[] {
  if (!imports.has(path)) {
    const specifiers = readFileSync(path, 'utf8').match(IMPORT) ?? [];
    imports.set(
      path,
      specifiers.map((specifier) => resolved(path, specifier)),
    );
  }
  return imports.get(path)!;
}

function resolved(importer: string, specifier: string): string {
  return join(dirname(importer), specifier.slice(1, -1));
}

function patternOf(text: string): RegExp {
  return new RegExp(text.trim().split(/\s+/).map(escaped).join('\\s+'), 'gu');
}

const imports = new Map<string, readonly string[]>();
/** A relative specifier with its quotes. */
const IMPORT = /(?<=\b(?:from|import) )['"]\.\.?\/[^'"]+['"]/g;
