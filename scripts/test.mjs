// `npm test [-- args]`: the tests that take seconds, from their sources; `npm run test:long`: those
// that take minutes; `npm run test:full`: those that only `.ci/run --full` runs;
// `npm run test:peers`: those with real programs that are hard to install.
// `npm test -- --since COMMIT`: the quick and long tests of the folders changed since COMMIT.
// Other arguments select files by their path, or go to vitest.
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { ensureInstalled, requireNode, root, run, tool } from './checkout.mjs';

requireNode();
ensureInstalled();
const isWindows = process.platform === 'win32';
// Tests compare paths. This folder is behind a link on macOS, and can be abbreviated on Windows.
process.env[isWindows ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir());
const GROUPS = {
  '--long': ['long', 'long-live', 'long-batch', 'long-alone', 'long-kernel'],
  '--full': ['full'],
  '--peers': ['peers'],
};
const group = GROUPS[process.argv[2]];
const args = process.argv
  .slice(group === undefined ? 2 : 3)
  .flatMap((arg) => (arg.startsWith('--since=') ? ['--since', arg.slice('--since='.length)] : arg));
const projects = group ?? (isWindows ? ['pure'] : ['pure', 'live']);
if (args.includes('--since')) {
  if (group !== undefined)
    refuse('--since works only with `npm test`, and includes the long tests.');
  const [, commit] = args.splice(args.indexOf('--since'), 2);
  args.unshift(...(await filtersSince(commit)));
  projects.push(...(isWindows ? ['long'] : GROUPS['--long']));
}
if (isWindows && group === undefined)
  process.stdout.write('skipped: the tests with real processes, which need Unix: use WSL\n');
process.exitCode = await run(process.execPath, [
  tool('vitest/vitest.mjs'),
  'run',
  ...projects.map((name) => `--project=${name}`),
  ...args,
]);

/** Returns vitest's file filters. Exits if no test is affected, as no filter means all tests. */
async function filtersSince(commit) {
  if (!commit || commit.startsWith('-'))
    refuse('--since needs a commit, as in `npm test -- --since HEAD`.');
  const { affectedTests, changedSince, quickAndLongTests, readSources } =
    await import('../test/support/affected-tests.ts');
  const changed = changedSince(root, commit);
  if (changed === undefined)
    refuse(`git can't find the commit "${commit}". Pass a hash, branch or tag of this checkout.`);
  const sources = readSources(root);
  const tests = affectedTests(sources, changed);
  if (tests.length === 0) {
    process.stdout.write(`No tests are affected by changes since ${commit}.\n`);
    process.exit(0);
  }
  const total = quickAndLongTests(sources).length;
  process.stdout.write(`Changes since ${commit} affect ${tests.length} of ${total} test files.\n`);
  return tests.length === total ? [] : tests;
}

function refuse(message) {
  process.stderr.write(`hearsay: ${message}\n`);
  process.exit(2);
}
