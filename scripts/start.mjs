// `npm start` and `npm run tour`: runs `hearsay` on a machine that has only Node.js and npm.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureBuilt, ensureInstalled, requireNode, root } from './checkout.mjs';

requireNode();
ensureInstalled();
ensureBuilt();
const main = join(root, 'dist', 'cli', 'main.js');
process.argv = [process.execPath, main, ...process.argv.slice(2)];
await import(pathToFileURL(main).href);
