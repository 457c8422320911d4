// `npm run package`: packs the package, prints its size and checks its exports.
import { execFileSync, execSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { root, run, tool } from './checkout.mjs';
import { entryPoints } from './entry-points.mjs';

/** Catches accidents, such as a packed cache. */
const KB_MAX = 5000;
/** A file belongs to the first part that matches. */
const PARTS = {
  'web pages': /^dist\/web\//,
  'chart library': /^dist\/bundle\/(vega\.js|LICENSES)/,
  types: /\.d\.c?ts$/,
  'agent script': /agent-script\.cjs$/,
  'code as CommonJS': /\.cjs$/,
  code: /^dist\//,
  pictures: /\.(png|svg)$/,
  'manual, examples': /./,
};

const folder = join(root, '.cache', 'package');
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const report = execSync('npm pack --json --pack-destination .cache/package', { cwd: root });
const [{ filename, files, size }] = Object.values(JSON.parse(report));

const partOf = (path) => Object.keys(PARTS).find((part) => PARTS[part].test(path));
const print = (name, kB) => process.stdout.write(`${String(kB).padStart(5)} kB  ${name}\n`);
for (const part of Object.keys(PARTS)) print(part, packedKb(part));
const wholeKb = Math.round(size / 1000);
print(`package (limit: ${KB_MAX} kB)`, wholeKb);

const tarball = join(folder, filename);
const check = (script, ...args) => run(process.execPath, [tool(script), ...args]);
const paths = entryPoints.map((path) => path.replace(/^entries(\/hearsay$)?/, '.'));
const codes = [
  await check('publint/src/cli.js', 'run', tarball, '--strict'),
  await check(
    '@arethetypeswrong/cli/dist/index.js',
    tarball,
    '--format=table-flipped',
    '--entrypoints',
    ...paths,
  ),
];
if (wholeKb > KB_MAX)
  process.stderr.write('The package is too large: check which part has grown.\n');
if (wholeKb > KB_MAX || codes.some((code) => code !== 0)) process.exitCode = 1;

/** Size of an archive with only this part. */
function packedKb(part) {
  const paths = files.map(({ path }) => path).filter((path) => partOf(path) === part);
  const options = { cwd: root, input: paths.join('\n'), maxBuffer: Infinity };
  const archive = execFileSync('tar', ['-cf', '-', '-T', '-'], options);
  return Math.round(gzipSync(archive, { level: 9 }).length / 1000);
}
