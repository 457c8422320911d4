// `npm run crowd -- FLEET [MEMBERS [AGENT FLAGS]]`: see "The crowd" in test/README.md.
import { ensureBuilt, ensureInstalled, requireNode, root, run, tool } from './checkout.mjs';

requireNode();
ensureInstalled();
ensureBuilt();
process.chdir(root);
// The benchmarks use the crowd too, so their project compiles it.
process.exitCode = await run(process.execPath, [tool('typescript/bin/tsc'), '-p', 'bench']);
const main = new URL('../.cache/bench/test/support/crowd/main.js', import.meta.url);
if (process.exitCode === 0) await import(main.href);
