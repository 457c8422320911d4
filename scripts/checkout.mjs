// Installs and builds the checkout for the other scripts if necessary. Has no dependencies, because
// it runs before the installation. Prints to stderr, because stdout belongs to the command.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { unlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = dirname(dirname(fileURLToPath(import.meta.url)));
const at = (...parts) => join(root, ...parts);
const say = (line) => process.stderr.write(`hearsay: ${line}\n`);

export function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= 26) return;
  say(`this needs Node.js 26 or newer; here is ${process.versions.node}.`);
  process.exit(1);
}

/** `npm install -g git+…` links to a temporary clone, which npm deletes at the end. */
export function refuseLinkToClone() {
  const { npm_config_global: isGlobal, npm_config_install_links: isCopied } = process.env;
  const isTemporary = /[\\/]_cacache[\\/]tmp[\\/]/.test(root);
  if (!isTemporary || isGlobal !== 'true' || isCopied === 'true') return;
  say('npm would link to a temporary clone: add --install-links to `npm install -g`.');
  process.exit(1);
}

/** Path of a tool's script in node_modules, so Node.js runs it without a shell. */
export const tool = (path) => at('node_modules', path);

/** Runs a command on this terminal and returns its exit code. */
export function run(command, args, options = {}) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { cwd: root, stdio: 'inherit', ...options });
    const ignore = () => {}; // Ctrl-C also reaches the child, which should end first.
    process.on('SIGINT', ignore);
    child.on('error', (error) => {
      say(error.message);
      resolve(127);
    });
    child.on('exit', (code) => {
      process.off('SIGINT', ignore);
      resolve(code ?? 1);
    });
  });
}

/** @param project folder with a lockfile, from the root */
export function ensureInstalled(project = '.') {
  if (isInstalled(project)) return;
  alone(() => {
    if (isInstalled(project)) return;
    say('installing (npm ci) …');
    const npm = process.env.npm_execpath; // npm sets this to the path of its script.
    const [command, prefix] = npm?.endsWith('.js') ? [process.execPath, [npm]] : ['npm', []];
    // Explicit, because npm passes its own options on if it runs this script.
    const whole = ['--include=dev', '--no-dry-run', '--no-global', '--ignore-scripts'];
    const args = [...prefix, 'ci', ...whole, '--no-progress', '--loglevel=error'];
    const shell = command === 'npm' && process.platform === 'win32';
    const done = spawnSync(command, args, { cwd: at(project), encoding: 'utf8', shell });
    if (done.status !== 0) fail('npm ci', done);
  });
}

/** True if the installed packages match the lockfile. npm lists them in node_modules. */
function isInstalled(project) {
  const note = readIfAny(at(project, 'node_modules', '.package-lock.json'));
  if (note === undefined) return false;
  const found = JSON.parse(note).packages;
  const wanted = JSON.parse(readIfAny(at(project, 'package-lock.json'))).packages;
  return Object.entries(wanted).every(
    ([path, { version, optional }]) => path === '' || optional || found[path]?.version === version,
  );
}

export function ensureBuilt() {
  const stamp = at('dist', '.stamp');
  const stale = () => readIfAny(stamp) !== fingerprint();
  if (!stale()) return;
  alone(() => {
    if (!stale()) return;
    say('building …');
    const before = fingerprint(); // Files edited during the build are built next time.
    const done = spawnSync(process.execPath, [tool('typescript/bin/tsc'), '-b', 'src'], {
      cwd: root,
      encoding: 'utf8',
    });
    if (done.status !== 0) fail('tsc -b', done);
    dropOrphans(at('dist'), at('src'));
    runScript('bundle-charts.mjs'); // Puts the chart library into the one file that uses it.
    runScript('bundle.mjs');
    runScript('package-files.mjs');
    runScript('web.mjs');
    mkdirSync(at('dist'), { recursive: true });
    writeFileSync(stamp, before);
  });
}

function runScript(name) {
  const done = spawnSync(process.execPath, [at('scripts', name)], { cwd: root, encoding: 'utf8' });
  if (done.status !== 0) fail(name, done);
}

/** Name, size and time of all files that the build reads. */
function fingerprint() {
  // `npm pack` rewrites package.json, so its content counts instead.
  const hash = createHash('sha256').update(readFileSync(at('package.json')));
  const files = ['package-lock.json', 'tsconfig.base.json'].map((name) => at(name));
  for (const folder of ['examples/gossip', 'scripts', 'src', 'web']) {
    const entries = readdirSync(at(folder), { recursive: true }).toSorted((a, b) =>
      a < b ? -1 : 1,
    );
    const read = entries.filter((entry) =>
      /(?<!\.test)\.(tsx?|mjs|css|html)$|tsconfig\.json$/.test(entry),
    );
    files.push(...read.map((entry) => at(folder, entry)));
  }
  for (const file of files) {
    const { size, mtimeMs } = statSync(file);
    hash.update(`${relative(root, file)} ${size} ${mtimeMs}\n`);
  }
  return hash.digest('hex');
}

/** Removes output without a source file. tsc keeps it, so imports of it would still work. */
function dropOrphans(dist, src) {
  for (const entry of readdirSync(dist, { recursive: true })) {
    const source = entry.match(/^(.*?)(?:\.d\.ts|\.js)(?:\.map)?$/)?.[1];
    if (source !== undefined && !existsSync(join(src, `${source}.ts`))) rmSync(join(dist, entry));
  }
}

/** Lets one process at a time install or build. Takes over the lock of an ended process. */
function alone(work) {
  mkdirSync(at('.cache'), { recursive: true });
  const lock = at('.cache', 'lock');
  for (let waited = false; ; waited = true) {
    try {
      writeFileSync(lock, String(process.pid), { flag: 'wx' });
      break;
    } catch (error) {
      if (error.code !== 'EEXIST') throw error;
    }
    const owner = Number(readIfAny(lock));
    if (owner > 0 && !isAlive(owner)) rmSync(lock, { force: true });
    else if (!waited) say(`waiting for process ${owner}, which is installing or building …`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  }
  const release = () => unlinkSync(lock);
  process.once('exit', release);
  work();
  process.off('exit', release);
  release();
}

function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}

function readIfAny(path) {
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

function fail(what, { status, error, stdout, stderr }) {
  process.stderr.write(`${stdout ?? ''}${stderr ?? ''}`);
  say(`${what} failed (${error?.message ?? `exit code ${status}`}).`);
  process.exit(1);
}
