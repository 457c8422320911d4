/** Allowed imports between folders. Type imports count too. */
import { posix } from 'node:path';
import { isNode, isTest, type Node, type Problem, problemAt, type Source, walk } from './source.ts';

const designsAndBelow = ['core', 'blocks', 'wire', 'designs'];
const live = ['net', 'api', 'client', 'interop', 'cluster', 'agent'];

/** Folder → the folders it may import, itself apart. The tsconfig references repeat this. */
export const importTable: Readonly<Record<string, readonly string[]>> = {
  core: [],
  blocks: ['core'],
  wire: ['core'],
  designs: ['core', 'blocks', 'wire'],
  sim: ['core', 'wire', 'blocks'],
  net: ['core', 'wire', 'blocks'],
  api: designsAndBelow,
  client: ['api', ...designsAndBelow],
  lab: ['sim', ...designsAndBelow],
  'lab/pool': ['lab', 'sim', ...designsAndBelow],
  interop: ['api', 'net', ...designsAndBelow],
  cluster: ['interop', 'api', 'net', ...designsAndBelow],
  adapters: ['cluster', 'api', 'core', 'blocks', 'wire'],
  testing: ['api', 'sim', ...designsAndBelow],
  agent: ['client', 'cluster', 'interop', 'api', 'net', ...designsAndBelow],
  cli: [...live, 'testing', 'lab', 'lab/pool', 'sim', ...designsAndBelow],
  web: ['client', 'sim', 'designs', 'lab', 'core'],
};

const hearsayBase = ['wire', 'root'];

/**
 * The same for the folders of `src/designs/hearsay`. `root` stands for the files beside them. The
 * files in `assembly` put everything together: they may import all others, and none imports them.
 */
export const hearsayTable: Readonly<Record<string, readonly string[]>> = {
  wire: [],
  root: ['wire'],
  identity: hearsayBase,
  membership: [...hearsayBase, 'identity'],
  probing: [...hearsayBase, 'membership'],
  joining: [...hearsayBase, 'membership', 'probing'],
  features: hearsayBase,
  'features/state': [...hearsayBase, 'membership', 'features'],
  'features/topics': [...hearsayBase, 'membership', 'features'],
  'features/direct': [...hearsayBase, 'membership', 'features'],
  'features/voting': [...hearsayBase, 'membership', 'features'],
  'features/queries': [...hearsayBase, 'membership', 'features'],
};
const assemblyFiles = /^(protocol|usage|index|deprecated|features\/features)\.ts$/;

/** Folders that may import packages and `node:` modules. */
const withPackages = new Set([
  'net',
  'interop',
  'cluster',
  'adapters',
  'agent',
  'cli',
  'lab/pool',
  'web',
]);

/** Packages without input or output, which also work in a simulation. */
const purePackages: Readonly<Record<string, readonly string[]>> = { api: ['zod'] };

export interface Import {
  readonly node: Node;
  /** Undefined when it is computed at run time. */
  readonly specifier: string | undefined;
  /** The imported file from the project's root, for a relative import. */
  readonly target: string | undefined;
}

export function importsOf(source: Source): Import[] {
  const found: Import[] = [];
  walk(source.program, (node) => {
    const named = moduleName(node);
    if (named === undefined) return;
    const specifier = typeof named.value === 'string' ? named.value : undefined;
    const relative = specifier !== undefined && /^\.{1,2}(\/|$)/.test(specifier);
    const target = relative ? posix.join(posix.dirname(source.path), specifier) : undefined;
    found.push({ node, specifier, target });
  });
  return found;
}

/** The node that names the module, for each of the ways to import one. */
function moduleName(node: Node): Node | undefined {
  switch (node.type) {
    case 'ImportDeclaration':
    case 'ExportNamedDeclaration':
    case 'ExportAllDeclaration':
    case 'ImportExpression':
    case 'TSImportType':
      return isNode(node['source']) ? node['source'] : undefined;
    case 'TSExternalModuleReference':
      return isNode(node['expression']) ? node['expression'] : undefined;
    default:
      return undefined;
  }
}

/** The row of the table a path belongs to; undefined outside it (tests, benchmarks, scripts). */
export function folderOf(path: string): string | undefined {
  if (isTest(path)) return undefined;
  if (path.startsWith('src/lab/pool/')) return 'lab/pool';
  return path.match(/^(?:src\/)?([^/]+)\//)?.[1];
}

export function forbiddenImports(sources: readonly Source[]): Problem[] {
  return sources.flatMap((source) => {
    const from = folderOf(source.path);
    if (from === undefined || !/^(src|web)\//.test(source.path)) return [];
    if (importTable[from] === undefined) {
      return [{ path: source.path, line: 1, what: `folder ${from} is not in the import table` }];
    }
    return importsOf(source).flatMap((imported) => {
      const what = objection(source.path, from, imported);
      return what === undefined ? [] : [problemAt(source, imported.node, what)];
    });
  });
}

function objection(path: string, from: string, imported: Import): string | undefined {
  const { specifier, target } = imported;
  if (specifier === undefined) {
    return withPackages.has(from) ? undefined : `${from} imports what is known only at run time`;
  }
  if (target === undefined) {
    const isAllowed = withPackages.has(from) || purePackages[from]?.includes(specifier) === true;
    return isAllowed ? undefined : `${from} may not import ${specifier}`;
  }
  if (!/\.(ts|tsx|json|mjs|css)$/.test(target)) return `${specifier} lacks its extension (.ts)`;
  if (isTest(target)) return `${specifier} is a test`;
  const to = folderOf(target) ?? target;
  if (to !== from) {
    return importTable[from]?.includes(to) === true ? undefined : `${from} may not import ${to}`;
  }
  const [mine, theirs] = [designOf(path), designOf(target)];
  if (mine !== undefined && theirs !== undefined && mine !== theirs) {
    return target.endsWith(`/${theirs}/index.ts`)
      ? undefined
      : `another design is imported by its index.ts, not by ${specifier}`;
  }
  return hearsayObjection(path, target) ?? cliObjection(path, target);
}

/** Texts do not depend on commands, and commands do not depend on each other. */
function cliObjection(path: string, target: string): string | undefined {
  if (path.startsWith('src/cli/text/') && !target.startsWith('src/cli/text/')) {
    return 'cli/text may not import other files of cli';
  }
  const isCommand = (file: string): boolean => /^src\/cli\/commands\/[^/]+$/.test(file);
  return isCommand(path) && isCommand(target) ? 'a command may not import another one' : undefined;
}

function hearsayObjection(path: string, target: string): string | undefined {
  const [from, to] = [hearsayFolder(path), hearsayFolder(target)];
  if (from === undefined || from === 'assembly' || to === undefined || from === to) {
    return undefined;
  }
  return hearsayTable[from]?.includes(to) ? undefined : `${from} may not import ${to} in hearsay`;
}

/** The row of `hearsayTable` a path belongs to, or `assembly`; undefined outside the design. */
function hearsayFolder(path: string): string | undefined {
  const inside = path.match(/^src\/designs\/hearsay\/(.+)$/)?.[1];
  if (inside === undefined) return undefined;
  if (assemblyFiles.test(inside)) return 'assembly';
  return inside.match(/^(.+)\//)?.[1] ?? 'root';
}

function designOf(path: string): string | undefined {
  return path.match(/^src\/designs\/([^/]+)\//)?.[1];
}

/** A folder's `index.ts` is for those outside; inside, it would tie all its files into one knot. */
export function ownIndexImports(sources: readonly Source[]): Problem[] {
  return sources.flatMap((source) => {
    if (!source.path.startsWith('src/') || isTest(source.path)) return [];
    return importsOf(source).flatMap(({ node, specifier, target }) => {
      const folder = target?.match(/^(.*\/)index\.ts$/)?.[1];
      if (folder === undefined || !source.path.startsWith(folder)) return [];
      return [problemAt(source, node, `imports ${specifier}, the index of its own folder`)];
    });
  });
}
