// `npm run bench [-- args]`: compiles bench/ together with src/ (so it may import anything) and
// runs bench/main.ts with the collector exposed.
import { ensureBuilt, ensureInstalled, requireNode, root, run, tool } from './checkout.mjs';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

requireNode();
ensureInstalled();
ensureBuilt(); // The group `released` runs the built package.
const tsc = [tool('typescript/bin/tsc'), '-p', 'bench'];
const output = join(root, '.cache', 'bench');
const main = join(output, 'bench', 'main.js');
// Agents read their version from it.
mkdirSync(output, { recursive: true });
copyFileSync(join(root, 'package.json'), join(output, 'package.json'));
// Node.js parses these certificates at every start, which would inflate startup times.
delete process.env.NODE_EXTRA_CA_CERTS;
process.exitCode =
  (await run(process.execPath, tsc)) ||
  (await run(process.execPath, ['--expose-gc', main, ...process.argv.slice(2)]));
