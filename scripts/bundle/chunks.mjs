// Decides which modules share a file. Node.js takes time for each file, however small, and for all
// code in it, even if it never runs.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { dist, fileOf, pathOf } from './paths.mjs';

/** What `import 'hearsay'` loads. */
const LIBRARY = modulesOf([fileOf('entries/hearsay')]);
/** What most commands need to talk to an agent and print its answer. */
const CLIENT = modulesOf(
  ['entries/program', 'cli/commands/members', 'cli/control/clusters-here'].map(fileOf),
);
/** The same for all commands. They import the protocol only when they have to run a node. */
const COMMANDS = modulesOf([
  ...CLIENT,
  fileOf('cli/text/info-text'),
  ...readdirSync(join(dist, 'cli', 'commands'))
    .filter((name) => name.endsWith('.js'))
    .map((name) => join(dist, 'cli', 'commands', name)),
]);
const BOTH = new Set([...COMMANDS].filter((file) => LIBRARY.has(file)));

/**
 * Chunks, lowest first, each with a set of modules and the folders that it takes from that set.
 * Other modules share a chunk if the same programs load them.
 */
const CHUNKS = {
  'core/errors': within(LIBRARY, 'core/errors'), // All that `hearsay/client` needs of the core.
  core: within(LIBRARY, 'core'),
  shared: within(BOTH, 'membership', 'features', 'cluster'),
  'live/files': within(BOTH, 'live', 'systems'),
  membership: within(LIBRARY, 'membership'),
  cluster: within(LIBRARY, 'features', 'cluster'),
  'live/net': within(LIBRARY, 'live/net'),
  live: within(LIBRARY, 'live', 'systems'),
  'live/version': within(CLIENT, 'live/version'), // Otherwise the metrics would import `cli`.
  'agent/client': within(CLIENT, 'agent/client'),
  'agent/control': within(CLIENT, 'agent'),
  cli: within(CLIENT, 'cli', 'lab/cli/experiments/views'),
  'cli/value': within(COMMANDS, 'cli/value'), // With the parser that it imports.
};

export const chunkGroups = [
  { name: 'commander', test: /node_modules.commander/ },
  { name: 'zod', test: /node_modules.zod/ },
  ...Object.entries(CHUNKS).map(([name, test]) => ({ name, test })),
];

/**
 * Splits the code that every agent runs into parts of a few hundred kB. V8 needs about five times a
 * function's size to parse it, and glibc may never return that memory. A part also takes whatever
 * it imports that no earlier part has, so there are no cycles.
 */
export const agentGroups = [
  ...[
    'core',
    'membership',
    'features/state',
    'features/topics',
    'features/locks',
    'features/services',
    'cluster',
    'live',
  ].map((folder) => ({
    name: basename(folder),
    test: (file) => isIn(folder, file),
    tags: ['$initial'],
  })),
  { name: 'agent', tags: ['$initial'] },
];

function within(modules, ...folders) {
  return (file) => modules.has(file) && folders.some((folder) => isIn(folder, file));
}

function isIn(folder, file) {
  return `${pathOf(file)}/`.startsWith(`${folder}/`);
}

/** Names another chunk after the module that is imported by its path, or after its main folder. */
export function chunkName({ facadeModuleId, moduleIds, name }) {
  const own = moduleIds.filter((file) => file.startsWith(dist));
  if (own.length === 0 || name in CHUNKS) return name;
  return facadeModuleId ? pathOf(facadeModuleId) : mainPath(own);
}

/** The longest path that has most of the code of these files; at least a top folder. */
function mainPath(files, depth = 1) {
  const bytes = new Map();
  for (const file of files) {
    const path = pathOf(file).split('/').slice(0, depth).join('/');
    bytes.set(path, (bytes.get(path) ?? 0) + statSync(file).size);
  }
  const [[path, most]] = [...bytes].toSorted(([, a], [, b]) => b - a);
  const isMost = most > 0.7 * [...bytes.values()].reduce((sum, size) => sum + size);
  if (!isMost) return depth === 1 ? path : undefined;
  return path.split('/').length < depth ? path : (mainPath(files, depth + 1) ?? path);
}

/** Compiled files, and all that they import statically. */
function modulesOf(entries) {
  const files = new Set(entries);
  for (const file of files) {
    const imports = readFileSync(file, 'utf8').matchAll(/^(?:im|ex)port .* from ['"](\..*)['"]/gm);
    for (const [, path] of imports) files.add(join(dirname(file), path));
  }
  return files;
}
