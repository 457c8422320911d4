import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './ensure-built.ts';
import { temporaryFolder } from './temporary-folder.ts';

const folder = temporaryFolder();

const CONFIG = `
  import { QuietReporter } from ${JSON.stringify(join(import.meta.dirname, 'quiet-reporter.ts'))};
  export default { test: { globals: true, reporters: [new QuietReporter()] } };`;
const TESTS = `
  import { skipWithout } from ${JSON.stringify(join(import.meta.dirname, 'required-tool.ts'))};
  test('a good test', () => console.log('log of a success'));
  test('a bad test', () => {
    console.log('log of a failure');
    expect(1).toBe(2);
  });
  test.for(['serf', 'serf', 'wget'])('with %s', (tool, context) => {
    skipWithout(context, tool, () => false);
  });`;

test('prints failures with their logs, the progress, and each missing tool once', () => {
  writeFileSync(join(folder, 'vitest.config.mjs'), CONFIG);
  writeFileSync(join(folder, 'a.test.mjs'), TESTS);
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const { stdout, stderr, status } = spawnSync(process.execPath, [vitest, 'run'], {
    cwd: folder,
    encoding: 'utf8',
    env: { NO_COLOR: '1' },
  });
  expect(stdout.match(/^skipped: .*/gm)).toEqual([
    expect.stringContaining('serf'),
    expect.stringContaining('wget'),
  ]);
  expect(stdout).toMatch(/^1 of 1 files/m);
  expect(stdout).toContain('log of a failure');
  expect(stdout).not.toMatch(/a good test|log of a success/);
  expect(stderr).toMatch(/a bad test[^]*expected 1 to be 2[^]*a\.test\.mjs:6/);
  expect(status).toBe(1);
});
