import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratch } from '../../test/support/sim-command.ts';
import { pasteable } from './invocation.ts';

/** Returns the command as printed by a program that is linked into `node_modules/.bin`. */
function printed(variables: (bin: string, folder: string) => Record<string, string | undefined>) {
  const program = scratch()('my main.js', '');
  const folder = dirname(program);
  const bin = join(folder, 'node_modules', '.bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(program, join(bin, 'hearsay'));
  const { argv } = process;
  process.argv = [argv[0]!, program];
  onTestFinished(() => {
    process.argv = argv;
    vi.unstubAllEnvs();
  });
  for (const [name, value] of Object.entries(variables(bin, folder))) vi.stubEnv(name, value);
  return pasteable('hearsay sim tour');
}

test('a command keeps its name if the shell finds this program by it', () => {
  expect(printed((PATH) => ({ PATH, npm_lifecycle_event: undefined }))).toBe('hearsay sim tour');
});

test("the PATH of an npm script isn't that of the shell", () => {
  expect(printed((PATH, INIT_CWD) => ({ PATH, INIT_CWD, npm_lifecycle_event: 'start' }))).toBe(
    "node 'my main.js' sim tour",
  );
});

test("another program with our name doesn't count", () => {
  const PATH = dirname(scratch()('hearsay', ''));
  expect(printed(() => ({ PATH }))).toMatch(/^node '.*my main\.js' sim tour$/);
});
