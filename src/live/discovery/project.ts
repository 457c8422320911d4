/** Tells from the files around two applications whether they belong to one project. */
import fs from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';
import {
  ancestorsOf,
  DEFAULT_NAME,
  manifestOf,
  realPath,
  type Application,
} from './application.ts';
import { exists } from '../disk/access.ts';

/** Returns why two applications with different roots are probably one, or else undefined. */
export function relationOf(a: Application, b: Application): string | undefined {
  const [aboveA, aboveB] = [foldersAround(a.root), foldersAround(b.root)];
  for (const folder of aboveA.filter((each) => aboveB.includes(each))) {
    const relation = relationIn(folder, [a, b]);
    if (relation !== undefined) return relation;
  }
  if (!areReleases(a, b)) return undefined;
  return `both are releases of ${a.name}, but are not deployed through a symlink named current`;
}

/** @param folder has both applications, or is the root of one */
function relationIn(folder: string, both: readonly Application[]): string | undefined {
  const [file, manifest] = [join(folder, 'package.json'), manifestOf(folder)];
  const hasFile = (name: string): boolean => exists(join(folder, name)) === true;
  if (manifest?.keys.includes('workspaces') || WORKSPACE_FILES.some(hasFile)) {
    return `each package in the workspace ${folder} forms its own cluster`;
  }
  const inner = both.filter(({ root }) => root !== folder);
  const packages = inner.filter(({ root }) => manifestOf(root) !== undefined);
  // Unrelated programs share these folders, and `npm install` leaves a nameless package.json there.
  const shared = [homedir(), tmpdir()].map((path) => realPath(path) ?? path);
  const isShared = shared.flatMap(ancestorsOf).includes(folder);
  if (isShared && packages.some(({ name }) => name !== manifest?.name)) return undefined;
  if (manifest === undefined && exists(file)) return `${file} ${faultOf(file)}`;
  if (isShared && manifest?.name === undefined) return undefined;
  if (manifest === undefined) {
    const isNested = inner.length === 1 && packages.length === 0;
    return isNested ? `${folder} has no package.json` : undefined;
  }
  const [nested] = packages;
  if (nested === undefined) return `${file} is ignored because it is in the home folder`;
  const isOne = inner.length === 1 || packages.every(({ name }) => name === manifest.name);
  return isOne ? `${nested.root} has its own package.json` : undefined;
}

/** Returns the folder and those above it that can belong to its project, the nearest first. */
function foldersAround(root: string): string[] {
  const folders = ancestorsOf(root);
  // Another checkout is another project, also if it lies inside this one.
  const top = folders.findIndex((folder) => exists(join(folder, '.git')));
  return top < 0 ? folders : folders.slice(0, top + 1);
}

/** Such a file does not count as a package. A running cluster would split if it did. */
function faultOf(file: string): string {
  try {
    const hasMark = fs.readFileSync(file, 'utf8').startsWith('\uFEFF');
    const fault = hasMark ? 'starts with a byte order mark' : 'is not valid UTF-8 JSON';
    return `is ignored because it ${fault}`;
  } catch (error) {
    return `cannot be read (${(error as NodeJS.ErrnoException).code})`;
  }
}

/** True for `shop-1.2` and `shop-1.3`, or `builds/17/api` and `builds/18/api`, in production. */
export function areReleases(a: Application, b: Application): boolean {
  if (a.name !== b.name || a.name === DEFAULT_NAME) return false;
  if (a.environment !== b.environment || a.environment === 'development') return false;
  if (a.root.split(sep).length !== b.root.split(sep).length) return false;
  let [x, y] = [a.root, b.root];
  while (basename(x) === basename(y) && x !== dirname(x)) [x, y] = [dirname(x), dirname(y)];
  return dirname(x) === dirname(y) && [x, y].every((path) => /\d/.test(basename(path)));
}

/** Tools that do not name their workspaces in package.json. */
const WORKSPACE_FILES = [
  'pnpm-workspace.yaml',
  'lerna.json',
  'nx.json',
  'rush.json',
  'deno.json',
  'deno.jsonc',
];
