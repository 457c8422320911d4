/** Members of unsupported releases are named. Those of 0.2 never share a lock with this build. */
import { setTimeout as sleep } from 'node:timers/promises';
import { test, type TestContext } from 'vitest';
import type { AppProcess } from '../support/app-process.ts';
import { startCrowd } from '../support/crowd/start-crowd.ts';
import { root } from '../support/ensure-built.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { RELEASE_0_4, RELEASE_0_5, RELEASE_WITH_LOCKS } from './build.ts';
import { requireRelease } from './required-release.ts';
import { Shell } from './shell.ts';

const PACKAGES = {
  old: () => RELEASE_WITH_LOCKS.build(),
  '0.4': () => RELEASE_0_4.build(),
  '0.5': () => RELEASE_0_5.build(),
  new: () => root,
};
type Version = keyof typeof PACKAGES;
/** Obeys its input: `lock NAME` holds a lock for ever, and `write` keeps setting a key. */
const APP = `
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
const cluster = await createRequire(process.argv[2])('hearsay').joinCluster();
console.log('has joined');
for await (const line of createInterface({ input: process.stdin })) {
  const [command, name] = line.split(' ');
  if (command === 'write') setInterval(() => cluster.map.set('time', Date.now()), 10);
  else if (command === 'status') console.log('status', JSON.stringify(cluster.lockStatus));
  else void cluster.lock(name, () => new Promise(() => console.log('holds', name)));
}
`;
const NO_LOCKS = /runs release 0\.2, which cannot share locks with this release: .* release 0\.3/;
/** Many times what a grant takes, and longer than one message of an old member stops the locks. */
const GRANT_MS = 6000;
const folder = temporaryFolder();

requireRelease(RELEASE_WITH_LOCKS);
requireRelease(RELEASE_0_4);
requireRelease(RELEASE_0_5);

function openShell(context: TestContext) {
  const shell = new Shell(context, folder, APP);
  const app = async (version: Version, command: string): Promise<AppProcess> => {
    const started = shell.app(PACKAGES[version]());
    await started.line(/^has joined/);
    tell(started, command);
    return started;
  };
  const hearsay = (version: Version, ...args: string[]): AppProcess =>
    shell.hearsay(PACKAGES[version](), args);
  return { app, hearsay };
}

function tell({ child }: AppProcess, command: string): void {
  child.stdin.write(`${command}\n`);
}

function locksOf({ lines }: AppProcess): string[] {
  return lines.filter((line) => line.startsWith('holds'));
}

test.concurrent.for([
  { first: 'new', second: 'old' },
  { first: 'old', second: 'new' },
] as const)(
  'after a process that is $first, no new lock is granted until the old one has ended',
  async ({ first, second }, context) => {
    const { app } = openShell(context);
    const holder = await app(first, 'lock a');
    await holder.line(/^holds a/);
    const other = await app(second, 'lock b');
    const [young, old] = first === 'new' ? [holder, other] : [other, holder];
    await young.line(NO_LOCKS);
    const held = locksOf(young);
    tell(young, 'lock c');
    await sleep(GRANT_MS);
    tell(young, 'status');
    await young.line(/^status .*"blocked".*release 0\.2/);
    context.expect([locksOf(young), locksOf(other)]).toEqual([held, []]);
    await old.kill();
    await young.line(/^holds c/);
  },
);

test.concurrent('an old guest gets no lock, and stops none', async (context) => {
  const { app, hearsay } = openShell(context);
  const young = await app('new', 'lock a');
  await young.line(/^holds a/);
  const guest = hearsay('old', 'lock', 'b', '--', 'echo', 'holds b');
  await young.line(NO_LOCKS);
  tell(young, 'lock c');
  await young.line(/^holds c/);
  context.expect([locksOf(guest), guest.child.exitCode]).toEqual([[], null]);
});

test.concurrent('an old member that takes no lock is named', async (context) => {
  const { app } = openShell(context);
  const young = await app('new', 'write');
  await app('old', 'write');
  const [warning] = await young.line(/is running a release before 0\.6, which is incompatible.*/);
  context.expect(warning).toContain('to 0.6 first');
});

test.concurrent.for([
  { seed: 'new', newcomer: '0.4' },
  { seed: '0.4', newcomer: 'new' },
  { seed: 'new', newcomer: '0.5' },
  { seed: '0.5', newcomer: 'new' },
] as const)(
  'the old member is named when $newcomer joins through $seed',
  async ({ seed, newcomer }, context) => {
    const { app } = openShell(context);
    const apps = { [seed]: await app(seed, 'status'), [newcomer]: await app(newcomer, 'status') };
    const [warning] = await apps['new']!.line(/is running a release before 0\.6.*/);
    context.expect(warning).toContain('to 0.6 first');
  },
);

test.concurrent('the crowd is not reported as outdated', async (context) => {
  const { agentFlags } = await startCrowd(context, 5);
  const flags = ['--name', 'a', '--bind', '127.0.0.1:0', '--json', ...agentFlags];
  const agent = openShell(context).hearsay('new', 'agent', ...flags);
  await agent.line(/^\{.*"socket".*/);
  agent.child.kill('SIGTERM');
  await agent.ended();
  context.expect(agent.lines.join('\n')).not.toContain('is running a release before');
});

test.concurrent('the old command `lock` works through an agent of this build', async (context) => {
  const { hearsay } = openShell(context);
  const [seed] = (await freePorts(1)).map((port) => `127.0.0.1:${port}`);
  const flags = ['--bind', seed!, '--start-alone-after', '0.2', '--join', seed!];
  const agent = hearsay('new', 'agent', '--name', 'a', '--json', ...flags);
  const { socket } = JSON.parse((await agent.line(/^\{.*"socket".*/))[0]) as { socket: string };
  const command = hearsay('old', 'lock', 'b', '--socket', socket, '--', 'echo', 'holds b');
  context.expect([await command.ended(), locksOf(command)]).toEqual([0, ['holds b']]);
});
