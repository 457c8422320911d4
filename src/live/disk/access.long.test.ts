/** Applications that may not use every file: with `node --permission`, or after a run as root. */
import fs from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { AppProcess } from '../../../test/support/app-process.ts';
import { BUILD_MS_MAX, ensureBuilt, root } from '../../../test/support/ensure-built.ts';
import { ownHomeEnv } from '../../../test/support/own-home.ts';
import { skipWithout } from '../../../test/support/required-tool.ts';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { KERNEL_FILES } from '../discovery/machine/process-files.ts';

const top = temporaryFolder();
let home = '';
beforeAll(ensureBuilt, BUILD_MS_MAX);
beforeEach(() => void (home = fs.mkdtempSync(join(top, 'h'))));

function start(flags: string[], options = {}, first = ''): AppProcess {
  const script = `import { joinCluster } from 'hearsay';
    ${first}
    const cluster = await joinCluster(${JSON.stringify({ oneMachine: true, ...options })});
    console.log('members', String(cluster.members.size));
    await cluster.lock('a', () => new Promise(() => console.log('locked')));`;
  const env = { ...ownHomeEnv(top), HEARSAY_HOME: home };
  const app = new AppProcess([...flags, '--input-type=module', '-e', script], { cwd: root, env });
  onTestFinished(async () => app.kill());
  return app;
}

function permission(...readable: string[]): string[] {
  const knows = (flag: string): boolean => process.allowedNodeEnvironmentFlags.has(flag);
  return [
    knows('--permission') ? '--permission' : '--experimental-permission',
    ...['--allow-net'].filter(knows),
    ...[root, home, ...readable].map((path) => `--allow-fs-read=${path}`),
    `--allow-fs-write=${home}`,
  ];
}

test('the project and its folder are enough for a first lock, without a warning', async () => {
  const first = start(permission());
  await first.line(/^locked/);
  expect(first.lines.filter((line) => /hearsay/i.test(line))).toEqual([]);
  const second = start(permission());
  await second.line(/^members/);
  await first.kill();
  await second.line(/^locked/);
});

test('with the flags of the manual, a process joins one without --permission', async () => {
  await start([]).line(/^locked/);
  await start(permission(...KERNEL_FILES)).line(/^members 2/);
});

test.for([0, 1])('without them, the later of the two is refused (%i)', async (i, context) => {
  skipWithout(context, KERNEL_FILES[0]!, fs.existsSync);
  const flags = [[], permission()];
  const first = start(flags[i]!);
  await first.line(/^locked/);
  const second = start(flags[1 - i]!);
  await second.line(/Error: .*--allow-fs-read=\/proc/);
  expect(await second.ended()).toBe(1);
  await first.kill();
  await start(flags[1 - i]!).line(/^locked/);
});

test('after a run as root, errors name the owner', async (context) => {
  skipWithout(context, 'the user root', () => process.getuid?.() === 0);
  const dataDir = join(home, 'data');
  fs.chmodSync(top, 0o755);
  fs.mkdirSync(dataDir);
  for (const path of [home, dataDir]) fs.chownSync(path, 1234, 1234);
  const asRoot = start([], { dataDir, cluster: 'shop' });
  await asRoot.line(/^locked/);
  await asRoot.kill();
  const named = { oneMachine: undefined, name: 'a', bind: '127.0.0.1:0', dataDir };
  for (const options of [{ cluster: 'shop' }, named]) {
    const app = start([], options, 'process.setuid(1234);');
    await app.line(/belongs to root.*user 1234.*chown -R 1234/);
  }
});
