// `npm run bench [-- args]`: compiles bench/ together with src/ (so it may import anything) and
// runs bench/main.ts with the collector exposed.
import { ensureBuilt, ensureInstalled, requireNode, root, run, tool } from './checkout.mjs';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';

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
// npm still needs them for the groups that install packages. Its option replaces the defaults.
const extra = process.env.NODE_EXTRA_CA_CERTS;
if (extra && existsSync(extra)) {
  const file = join(output, 'certificates.pem');
  writeFileSync(file, [...rootCertificates, readFileSync(extra, 'utf8')].join('\n'));
  process.env.npm_config_cafile ??= file;
}
delete process.env.NODE_EXTRA_CA_CERTS;
// These speed up the compiler, but would also reach the Go programs that we measure.
delete process.env.GOGC;
delete process.env.GOMEMLIMIT;
// When half of 10,000 simulated members are lost, the others hold 25 million suspicions.
const flags = ['--expose-gc', '--max-old-space-size=12288'];
process.exitCode =
  (await run(process.execPath, tsc)) ||
  (await run(process.execPath, [...flags, main, ...process.argv.slice(2)]));
