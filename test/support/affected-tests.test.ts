import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import config from '../../vitest.config.ts';
import { affectedTests, changedSince, readSources } from './affected-tests.ts';
import { skipWithout } from './required-tool.ts';
import { temporaryFolder } from './temporary-folder.ts';

const folder = temporaryFolder();
const SOURCES = new Map(
  Object.entries({
    'src/features/ring/api/ring.ts': "import { hash } from '../../../core/hash.ts';",
    'src/features/ring/ring.test.ts': "import {\n  ring,\n} from './api/ring.ts';",
    'src/features/locks/transcripts.test.ts': "import '../../cluster/cluster.ts';",
    'src/cluster/cluster.ts': "import '../features/ring/api/ring.ts';",
    'test/agent/program.ts': "import '../../src/cli/main.ts';",
    'test/agent/agent.long.test.ts': "import './program.ts'; start('member.mjs');",
    'test/agent/member.mjs': "import '../support/log.mjs';",
    'test/lab/sweep.long.test.ts': "import '../agent/program.ts'; run('sim sweep');",
    'test/manual/guide.long.test.ts': "read('docs/guide/locks.md');",
    'test/web/site.full.test.ts': "import '../../src/features/ring/api/ring.ts';",
    'test/systems/live/akka.peers.test.ts': "import '../../../src/features/ring/api/ring.ts';",
    'test/tidy.test.ts': '',
  }),
);

function affectedBy(...changed: string[]): (string | undefined)[] {
  return affectedTests(SOURCES, changed).map((path) => /([^/.]+)[^/]*$/.exec(path)?.[1]);
}

test.each([
  ['a feature that others load', 'src/features/ring/api/ring.ts', ['ring']],
  ['a deleted file of a feature', 'src/features/ring/owners.ts', ['ring']],
  ['code that only the product imports', 'src/core/hash.ts', []],
  ['code that a helper imports', 'src/cli/main.ts', ['agent', 'sweep']],
  ['a folder whose name is also in test/', 'src/agent/agent.ts', ['agent']],
  ['a test', 'src/features/ring/ring.test.ts', ['ring']],
  ['a helper', 'test/agent/program.ts', ['agent', 'sweep']],
  ['an import of a child process', 'test/support/log.mjs', ['agent']],
  ['a fixture', 'src/features/locks/transcripts/crash.txt', ['transcripts']],
  ['the manual', 'docs/guide/locks.md', ['guide']],
  ['a test of the full tier', 'test/web/site.full.test.ts', []],
])('a change to %s selects the tests that depend on it', (_, file, expected) => {
  expect(affectedBy(file)).toEqual([...expected, 'tidy']);
});

test('no change selects no test', () => {
  expect(affectedBy()).toEqual([]);
});

test('the lockfile and each setup file select all quick and long tests', () => {
  const projects = config.test?.projects as { test: { setupFiles: string[] } }[];
  const setupFiles = projects.flatMap((project) => project.test.setupFiles);
  for (const file of new Set(['package-lock.json', ...setupFiles]))
    expect(affectedBy(file)).toEqual(['ring', 'transcripts', 'agent', 'sweep', 'guide', 'tidy']);
});

test('committed, uncommitted and untracked changes count, but ignored files do not', (context) => {
  skipWithout(context, 'git');
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'];
  const git = (...args: string[]) =>
    execFileSync('git', [...settings.flatMap((one) => ['-c', one]), ...args], { cwd: folder });
  const write = (name: string, text = name) => writeFileSync(join(folder, name), text);
  git('init', '--quiet');
  for (const name of ['same', 'old', 'edited']) write(name);
  write('.gitignore', 'ignored');
  git('add', '.');
  git('commit', '--message=first');
  expect(changedSince(folder, 'HEAD')).toEqual([]);
  git('mv', 'old', 'new');
  git('commit', '--message=second');
  for (const name of ['edited', 'ignored', 'untracked é']) write(name, 'changed');
  expect(changedSince(folder, 'HEAD~')).toEqual(['edited', 'new', 'old', 'untracked é']);
  expect(changedSince(folder, 'nowhere')).toBeUndefined();

  for (const name of ['deleted.ts', 'tracked.ts']) write(name);
  git('add', '.');
  rmSync(join(folder, 'deleted.ts'));
  write('untracked.mjs');
  expect([...readSources(folder).keys()].toSorted()).toEqual(['tracked.ts', 'untracked.mjs']);
});
