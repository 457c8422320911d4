/** Reads the hand-written manual of the last release, and finds what it shows. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE } from '../build.ts';

export interface Page {
  /** Relative to the root of the release. */
  readonly path: string;
  readonly text: string;
}

/** Names by their import path. */
export type Names = ReadonlyMap<string, readonly string[]>;

/** Generated API pages and pages for contributors promise nothing. */
const NO_PROMISE = /^docs\/(api\/|contributing\/)|\.(svg|png)$/;

/** Returns its pages and examples. */
export function readManual(): Page[] {
  const folder = LAST_RELEASE.build();
  const filesIn = (name: string): string[] =>
    readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${name}/${path.replaceAll('\\', '/')}`,
    );
  return ['README.md', 'README.zh-CN.md', ...filesIn('docs'), ...filesIn('examples')]
    .filter((path) => !NO_PROMISE.test(path) && statSync(join(folder, path)).isFile())
    .map((path) => ({ path, text: readFileSync(join(folder, path), 'utf8') }));
}

/** Returns the first group of each match on any page, without duplicates. */
export function findAll(pages: readonly Page[], pattern: RegExp): string[] {
  return [
    ...new Set(pages.flatMap(({ text }) => [...text.matchAll(pattern)].map(([, it]) => it!))),
  ];
}

/** Returns the import paths that the manual mentions, each with the names that it shows. */
export function namesIn(pages: readonly Page[]): Names {
  const names = new Map<string, string[]>();
  const add = (path: string, list: string): void => {
    const more = list.replaceAll(/\btype | as \w+|: \w+/g, '').match(/\w+/g) ?? [];
    names.set(path, [...new Set([...(names.get(path) ?? []), ...more])]);
  };
  for (const path of findAll(pages, /[`'](hearsay(?:\/[a-z./-]*[a-z])?)[`']/g)) add(path, '');
  const imports = /\{([\w\s,:]*)\}\s*(?:from |= (?:require|await import)\()'(hearsay[\w./-]*)'/g;
  for (const { text } of pages)
    for (const [, list, path] of text.matchAll(imports)) add(path!, list!);
  const code = findAll(pages, /`([^`\n]+)`/g).join(' ');
  const inProse = new Set(code.match(/\w+/g));
  for (const [path, exported] of exportsOfRelease())
    add(path, exported.filter((name) => inProse.has(name)).join());
  return names;
}

/** Returns the values and types of each import path. */
function exportsOfRelease(): [path: string, names: string[]][] {
  const folder = join(LAST_RELEASE.build(), 'src', 'entries');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return files
    .filter((file) => file.endsWith('.ts') && file !== 'program.ts')
    .map((file) => {
      const lists = readFileSync(join(folder, file), 'utf8').match(/(?<=^export [^{]*\{)[^}]*/gm);
      const names = (lists ?? []).join().replaceAll(/\btype |\w+ as /g, '');
      const path = `hearsay/${file.slice(0, -'.ts'.length).replaceAll('\\', '/')}`;
      return [path.replace('hearsay/hearsay', 'hearsay'), names.match(/\w+/g) ?? []];
    });
}

/** Returns the words after `hearsay` in each command line, up to any shell syntax. */
export function commandLinesIn(pages: readonly Page[]): string[][] {
  const joined = pages.map(({ path, text }) => ({
    path,
    text: text.replaceAll(/\\\n[\s/#]*/g, ''),
  }));
  const lines = findAll(joined, /(?:^|[\s`($/])hearsay ((?:'[^'\n]*'|"[^"\n]*"|[^`\n|&;<>#)])+)/g);
  return lines.map((line) =>
    (line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) =>
      word.replaceAll(/(['"])(.*?)\1/g, '$2'),
    ),
  );
}
