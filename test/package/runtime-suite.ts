/** Tests that the packed package must pass on every runtime. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test, type TestContext } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX, root } from '../support/ensure-built.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { skipWithout } from '../support/required-tool.ts';
import type { PackageProject } from './package-project.ts';

/** Takes a lock for each line of its input. */
const LOCKING = `
import { createInterface } from 'node:readline';
import { joinCluster } from 'hearsay';
const cluster = await joinCluster({ cluster: process.argv[2], oneMachine: true });
for await (const line of createInterface({ input: process.stdin })) {
  await cluster.lock('x', () => console.log(line, cluster.name, cluster.lockStatus.leader));
}`;

/** Alternates between a closed port and an open one. */
const DATAGRAMS = `
import { closeSockets, openSockets, sendDatagram } from '${root}dist/live/net/sockets.js';
const open = () => openSockets([{ ip: '127.0.0.1', port: 0 }]);
const [sender, receiver, closed] = [await open(), await open(), await open()];
await closeSockets(closed);
let count = 0;
receiver.udp[0].on('message', () => console.log('received', String(++count)));
for (let i = 0; i < 16; i++) {
  const data = Uint8Array.of(i);
  for (const { places } of [closed, receiver]) sendDatagram(sender.udp[0], data, places[0]);
}`;

interface Runtime {
  readonly name: string;
  /** The version to install from npm. Without it, the tests use the running Node.js. */
  readonly version?: string;
  readonly flags?: readonly string[];
}

/** Defines the tests. The caller installs the package in `project` before they run. */
export function testRuntime(project: PackageProject, { name, version, flags = [] }: Runtime): void {
  let isInstalled = version === undefined;
  beforeAll(() => {
    if (isInstalled) return;
    const { status } = project.attempt('npm', 'install', '--prefer-offline', `${name}@${version}`);
    isInstalled = status === 0;
  }, BUILD_MS_MAX);

  function start(context: TestContext, ...args: string[]): AppProcess {
    skipWithout(context, name, () => isInstalled);
    // Neither runtime may contact its makers or write to the home folder.
    const env = {
      ...ownHomeEnv(project.folder),
      DENO_DIR: join(project.folder, 'deno'),
      DENO_NO_UPDATE_CHECK: '1',
      DO_NOT_TRACK: '1',
      BUN_RUNTIME_TRANSPILER_CACHE_PATH: '0',
    };
    const app = new AppProcess([...flags, ...args], {
      command: version === undefined ? process.execPath : project.tool(name),
      cwd: project.folder,
      env,
    });
    context.onTestFinished(async () => app.kill());
    return app;
  }

  test.concurrent('locks go on after SIGKILL of the leader of three', async (context) => {
    project.write('locking.mjs', LOCKING);
    const lock = async (app: AppProcess, word: string) => {
      app.child.stdin.write(`${word}\n`);
      const [, self, leader] = await app.line(new RegExp(`^${word} (\\S+) (\\S+)$`));
      return { app, self, leader };
    };
    const apps = [1, 2, 3].map(() => start(context, 'locking.mjs', name));
    await Promise.all(apps.map(async (app) => lock(app, 'started')));
    const before = await Promise.all(apps.map(async (app) => lock(app, 'before')));
    const killed = before.find(({ self }) => self === before[0]!.leader)!;
    await killed.app.kill();
    for (const app of apps.filter((each) => each !== killed.app)) {
      expect((await lock(app, 'after')).leader).not.toBe(killed.self);
    }
  });

  test.concurrent('listeners and handlers inherit no async context', async (context) => {
    project.write(
      'context.mjs',
      readFileSync(join(root, 'test/package/async-context.mjs'), 'utf8'),
    );
    const [line] = await start(context, 'context.mjs').line(/^\{.*/);
    expect(JSON.parse(line)).toEqual({ caller: ['request'], foreign: [], lock: 'granted' });
  });

  test.concurrent('a datagram to a closed port does not cost the next one', async (context) => {
    project.write('datagrams.mjs', DATAGRAMS);
    await start(context, 'datagrams.mjs').line(/^received 16$/);
  });

  test.concurrent('two processes see each other, and a crash', async (context) => {
    project.write('app.mjs', readFileSync(join(root, 'test/package/many-features.mjs'), 'utf8'));
    const a = start(context, 'app.mjs');
    const [[, name]] = await Promise.all([a.line(/^(\S+) runs v/), a.line(/^importing$/)]);
    const from = a.lines.length;
    const b = start(context, 'app.mjs');
    await Promise.all([a.line(/ joined$/, from), a.line(/^deploy v2$/, from)]);
    await b.line(new RegExp(`^${name} runs v`));
    expect(b.lines).not.toContain('importing');
    await a.kill();
    await Promise.all([b.line(new RegExp(`^${name} failed$`)), b.line(/^importing$/)]);
    await b.kill('SIGTERM');
    expect(await b.ended()).toBe(0);
  });

  test.concurrent('an agent starts, answers a command and leaves', async (context) => {
    const main = 'node_modules/hearsay/dist/cli/main.js';
    const socket = `--socket=${join(project.folder, `${name}.sock`)}`;
    const agent = start(context, main, 'agent', '--name=a', '--bind=127.0.0.1:0', socket);
    await agent.line(/is up/);
    await start(context, main, 'members', socket).line(/ a +alive /);
    await agent.kill('SIGTERM');
    expect(await agent.ended()).toBe(0);
  });

  test.concurrent('import and require share their classes', async (context) => {
    project.writeSharingProgram();
    const app = start(context, 'same.cjs');
    await app.ended();
    expect(app.lines).toEqual(['true']);
  });
}
