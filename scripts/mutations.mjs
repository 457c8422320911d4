// `npm run mutations [-- args]`: compiles src/, runs test/mutations/main.ts, and formats the
// recordings. It needs neither the bundle of the package nor the web pages.
import { join } from 'node:path';
import { ensureInstalled, requireNode, root, run, tool } from './checkout.mjs';

requireNode();
ensureInstalled();
const { build } = await import('rolldown');
// Two folders deep, like the module of the tests that finds the root from its own path.
const main = join(root, '.cache', 'mutations', 'main.mjs');
const input = join(root, 'test', 'mutations', 'main.ts');
const external = ['commander', /^vitest\//];
await build({ input, platform: 'node', external, output: { file: main } });
const node = (...args) => run(process.execPath, args);
const status =
  (await node(tool('typescript/bin/tsc'), '-b', 'src')) ||
  (await node(main, ...process.argv.slice(2)));
const recordings = ['test/mutations/found', 'test/lab/found'];
process.exitCode = (await node(tool('oxfmt/bin/oxfmt'), ...recordings)) || status;
