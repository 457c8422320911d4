/** Allowed imports between the parts of the code. Type imports count too. */
import { posix } from 'node:path';
import { isNode, isTest, type Node, type Problem, problemAt, type Source, walk } from './source.ts';

/**
 * - `pure`: no promises, clocks or randomness of its own.
 * - `portable`: may use promises, and gets time and effects from a host.
 * - `platform`: may use Node.js or a browser, and any package.
 */
export type Kind = 'pure' | 'portable' | 'platform';

const features = ['core', 'membership', 'features/channel', 'features/kit'];
const cluster = [...features, 'features/*', 'cluster'];
const live = [...cluster, 'live/net', 'live'];
const lab = [...cluster, 'sim', 'systems', 'lab'];
const cli = [...live, 'systems', 'systems/*/live', 'agent/client', 'agent', 'cli'];

/** Each part with the other parts that it may import. `*` stands for one folder. */
export const importTable: Readonly<Record<string, readonly string[]>> = {
  core: [],
  membership: ['core'],
  'features/channel': ['core', 'membership'],
  'features/kit': ['core', 'membership', 'features/channel'],
  'features/*': features,
  cluster,
  sim: ['core'],
  'sim/testing': [...cluster, 'sim'],
  'live/net': ['core'],
  live,
  systems: cluster,
  'systems/*/live': [...live, 'systems', 'systems/*/live'],
  adapters: live,
  'agent/client': cluster,
  agent: [...live, 'agent/client'],
  cli,
  lab,
  'lab/pool': lab,
  'lab/api': [...lab, 'lab/pool'],
  'lab/verify/application': [...lab, 'sim/testing'],
  'lab/cli': [...cli, ...lab, 'lab/pool', 'lab/verify/application'],
  entries: [...cli, ...lab, 'sim/testing', 'adapters', 'lab/api', 'lab/cli'],
  web: [...lab, 'agent/client'],
};

/** The folders of `src/membership`. Each may import only from earlier rows. `.` is its root. */
const MEMBERSHIP_LAYERS: readonly (readonly string[])[] = [
  ['members'],
  ['trust'],
  ['wire'],
  ['contract'],
  ['broadcasts', 'identity', 'zones'],
  ['list'],
  ['swim'],
  [
    'local-condition',
    'crash-evidence',
    'mass-failure',
    'lost-machines',
    'dissemination',
    'fallback',
  ],
  ['discovery'],
  ['joining'],
  ['.', 'api'],
];

/** The folders of `src/lab`, by the same rule. Studies and the search for bugs stay apart. */
const LAB_LAYERS: readonly (readonly string[])[] = [
  ['basics'],
  ['designs'],
  ['measures'],
  ['verify', 'studies'],
  ['own'],
  ['scenario'],
  ['runner'],
  ['sweep'],
  ['experiments'],
  ['playground'],
  ['pool'],
  ['api', 'cli'],
];

/** The subfolders of those that have layers of their own. */
const LAB_SUBLAYERS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  designs: [['hearsay'], ['.']],
  playground: [['.'], ['lessons']],
  cli: [
    ['text'],
    ['charts', 'options', 'progress', 'live'],
    ['reports'],
    ['own'],
    ['runner'],
    ['experiments', 'scenario', 'search'],
    ['tour'],
    ['commands'],
  ],
};

/** The folders of the largest features, lowest first. Each has a README that explains them. */
const FEATURE_LAYERS: Readonly<Record<string, string>> = {
  state: 'reconcile entries wire table map large-values store sync mail locked replicas . api',
  topics: 'events wire trace origins overlay store sending start repair . api',
  locks: 'contract lists leader node caller upgrade voters referee . api',
};

/** A file belongs to the first part that matches, or else to its top folder. */
const INNER_PARTS: readonly (readonly [RegExp, string])[] = [
  [/^features\/(?!(kit|channel)\/)/, 'features/*'],
  [/^systems\/(observe|[^/]+\/live)\//, 'systems/*/live'],
  [/^(features\/(kit|channel)|sim\/testing|live\/net|agent\/client)\//, '$1'],
  [/^(lab\/(api|pool|cli|verify\/application))\//, '$1'],
];

const PORTABLE = [
  /^src\/(membership|features\/[^/]+)\/api[/.]/,
  /^src\/features\/kit\/(event-stream|pending-calls)\.ts$/,
  /^src\/(cluster\/(?!protocol\/)|sim\/testing\/|lab\/verify\/application\/)/,
];
const PURE_PARTS = new Set([...cluster, 'sim', 'systems', 'lab']);
/** Packages without input or output, which also work in a simulation. */
const PURE_PACKAGES = new Set(['zod', 'lru-cache/raw', '@noble/hashes/sha2.js', 'd3-dsv']);

export function kindOf(path: string): Kind {
  if (PORTABLE.some((pattern) => pattern.test(path))) return 'portable';
  return PURE_PARTS.has(partOf(path) ?? '') ? 'pure' : 'platform';
}

export interface Import {
  readonly node: Node;
  /** Undefined when it is computed at run time. */
  readonly specifier: string | undefined;
  /** The imported file from the project's root, for a relative import. */
  readonly target: string | undefined;
}

const importsBySource = new WeakMap<Source, Import[]>();

export function importsOf(source: Source): Import[] {
  return importsBySource.getOrInsertComputed(source, findImports);
}

function findImports(source: Source): Import[] {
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

/** The row of the table that a path belongs to; undefined for a test. */
export function partOf(path: string): string | undefined {
  if (isTest(path)) return undefined;
  const inside = path.replace(/^src\//, '');
  for (const [pattern, part] of INNER_PARTS) {
    const match = inside.match(pattern);
    if (match !== null) return part === '$1' ? match[1] : part;
  }
  return inside.match(/^([^/]+)\//)?.[1];
}

export function forbiddenImports(sources: readonly Source[]): Problem[] {
  return sources.flatMap((source) => {
    const from = partOf(source.path);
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
  const { node, specifier, target } = imported;
  if (from === 'entries' && node.type === 'ExportAllDeclaration') {
    return 'an entry lists its names: no export *';
  }
  if (target === undefined) {
    if (kindOf(path) === 'platform' || PURE_PACKAGES.has(specifier ?? '')) return undefined;
    return `${from} may not import ${specifier ?? 'what is known only at run time'}`;
  }
  if (!/\.(ts|tsx|json|mjs|css)$/.test(target)) return `${specifier} lacks its extension (.ts)`;
  if (isTest(target)) return `${specifier} is a test`;
  const to = partOf(target) ?? target;
  if (to !== from && importTable[from]?.includes(to) !== true) {
    return `${from} may not import ${to}`;
  }
  const [own, other] = [path, target].map((file) => file.split('/')[2]);
  if (to === 'features/*' && from === to && own !== other) return `${own} may not import ${other}`;
  return (
    membershipObjection(path, target) ??
    featureObjection(path, target) ??
    labObjection(path, target) ??
    cliObjection(path, target)
  );
}

function membershipObjection(path: string, target: string): string | undefined {
  const [from, to] = [path, target].map((file) => {
    const match = /^src\/membership\/(?:([^/]+)\/)?/.exec(file);
    return match === null ? undefined : (match[1] ?? '.');
  });
  if (to === undefined || from === to) return undefined;
  if (from === undefined) {
    const isInternal = to === 'swim' || target.endsWith('/member-list.ts');
    return isInternal && path.startsWith('src/features/')
      ? 'a feature may not import the member list or swim/'
      : undefined;
  }
  if (isBelow(MEMBERSHIP_LAYERS, to, from)) return undefined;
  return `membership/${from} may not import membership/${to}`;
}

function featureObjection(path: string, target: string): string | undefined {
  const [own, other] = [path, target].map((file) =>
    /^src\/features\/([^/]+)\/(?:([^/]+)\/)?/.exec(file),
  );
  if (!own || !other || own[1] !== other[1]) return undefined;
  const [[, feature = '', from = '.'], [, , to = '.']] = [own, other];
  const layers = FEATURE_LAYERS[feature]?.split(' ').map((folder) => [folder]);
  if (layers === undefined || from === to || isBelow(layers, to, from)) return undefined;
  return `${feature}/${from} may not import ${feature}/${to}`;
}

function labObjection(path: string, target: string): string | undefined {
  const [own, other] = [path, target].map((file) =>
    /^src\/lab\/([^/]+)\/(?:([^/]+)\/)?/.exec(file),
  );
  if (!own || !other) return undefined;
  const [[, from = '', inner = '.'], [, to = '', otherInner = '.']] = [own, other];
  if (from !== to)
    return isBelow(LAB_LAYERS, to, from) ? undefined : `lab/${from} may not import lab/${to}`;
  const layers = LAB_SUBLAYERS[from];
  if (layers === undefined || inner === otherInner || isBelow(layers, otherInner, inner))
    return undefined;
  return `lab/${from}/${inner} may not import lab/${to}/${otherInner}`;
}

function isBelow(layers: readonly (readonly string[])[], lower: string, upper: string): boolean {
  const layerOf = (folder: string) => layers.findIndex((row) => row.includes(folder));
  return layerOf(lower) >= 0 && layerOf(lower) < layerOf(upper);
}

/** Texts do not depend on commands, and commands do not depend on each other. */
function cliObjection(path: string, target: string): string | undefined {
  if (!target.startsWith('src/cli/')) return undefined;
  if (path.startsWith('src/cli/text/') && !target.startsWith('src/cli/text/')) {
    return 'cli/text may not import other files of cli';
  }
  const isCommand = (file: string): boolean => /^src\/cli\/commands\/[^/]+$/.test(file);
  return isCommand(path) && isCommand(target) ? 'a command may not import another one' : undefined;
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
