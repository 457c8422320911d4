/** `hearsay lock` and `hearsay locks` of the last release with this build, and vice versa. */
import { setTimeout as sleep } from 'node:timers/promises';
import { test, type TestContext } from 'vitest';
import type { LockReport } from '../../src/agent/client/messages.ts';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import type { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';
import { Shell } from './shell.ts';

const PACKAGES = { old: () => LAST_RELEASE.build(), new: () => root };
type Version = keyof typeof PACKAGES;
/** Holds the lock `work` until it reads a line. */
const HOLD = ['lock', 'work', '--', 'sh', '-c', 'echo "holds $HEARSAY_LOCK_TOKEN"; read line'];
const APP = `
import { createRequire } from 'node:module';
const cluster = await createRequire(process.argv[2])('hearsay').joinCluster();
await cluster.lock('work', async ({ token }) => {
  console.log('holds', token);
  await new Promise((resolve) => process.stdin.once('data', resolve));
});
`;
const PATIENT = { timeout: 90_000, interval: 500 };
const folder = temporaryFolder();

requireRelease();

function openShell(context: TestContext) {
  const shell = new Shell(context, folder, APP);
  const hearsay = (version: Version, args: readonly string[], variables = {}): AppProcess =>
    shell.hearsay(PACKAGES[version](), args, variables);
  const locks = async (version: Version, variables = {}): Promise<LockReport['locks']> => {
    const command = hearsay(version, ['locks', '--json'], variables);
    context.expect(await command.ended()).toBe(0);
    const out = command.lines.filter((line) => !line.startsWith('hearsay:'));
    return (JSON.parse(out.join('')) as LockReport).locks;
  };
  return { shell, hearsay, locks };
}

async function tokenOf(holder: AppProcess): Promise<number> {
  return Number((await holder.line(/^holds (\d+)/))[1]);
}

/** Checks that `next` gets the lock only after `holder`, and with a higher token. */
async function passOn({ expect }: TestContext, holder: AppProcess, next: AppProcess) {
  await next.line(/waiting for lock "work": .* holds it/);
  expect(next.lines.join('\n')).not.toMatch(/^holds/m);
  holder.child.stdin.write('\n');
  expect(await tokenOf(next)).toBeGreaterThan(await tokenOf(holder));
}

test.concurrent.for([
  { commands: 'old', application: 'new' },
  { commands: 'new', application: 'old' },
] as const)(
  '$commands commands share the locks of an application that is $application',
  async ({ commands, application }, context) => {
    const { shell, hearsay, locks } = openShell(context);
    const app = shell.app(PACKAGES[application]());
    const token = await tokenOf(app);
    context.expect(await locks(commands)).toMatchObject([{ name: 'work', token }]);
    const trying = hearsay(commands, ['lock', 'work', '--if-available', '--', 'true']);
    context.expect(await trying.ended()).toBe(13);
    const command = hearsay(commands, HOLD);
    await passOn(context, app, command);
    command.child.stdin.write('\n');
    context.expect(await command.ended()).toBe(0);
  },
);

test.concurrent('old commands work with a new application that uses no lock', async (context) => {
  const { shell, hearsay, locks } = openShell(context);
  const app = shell.app(root);
  await tokenOf(app);
  app.child.stdin.write('\n');
  await sleep(IDLE_MS);
  context.expect(await locks('old')).toEqual([]);
  context.expect(await tokenOf(hearsay('old', HOLD))).toBeGreaterThan(await tokenOf(app));
});

test.concurrent.for([
  { first: 'old', second: 'new' },
  { first: 'new', second: 'old' },
] as const)(
  'with static seeds, an agent that is $second shares the locks of a leader that is $first',
  async ({ first, second }, context) => {
    const { hearsay, locks } = openShell(context);
    const seeds = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const startAgent = async (version: Version, bind: string) => {
      const flags = ['--bind', bind, '--start-alone-after', '0.2', '--join', ...seeds];
      const agent = hearsay(version, ['agent', '--name', version, '--json', ...flags]);
      const { socket } = JSON.parse((await agent.line(/^\{.*"socket".*/))[0]) as { socket: string };
      return { agent, env: { HEARSAY_SOCKET: socket }, client: new ControlClient(socket) };
    };
    // Each agent gets the commands of the other version.
    const a = await startAgent(first, seeds[0]!);
    const holder = hearsay(second, HOLD, a.env);
    const token = await tokenOf(holder);
    const b = await startAgent(second, seeds[1]!);
    const next = hearsay(first, HOLD, b.env);
    await context.expect
      .poll(async () => locks(first, b.env), PATIENT)
      .toMatchObject([{ name: 'work', holder: first, token, waiters: [second] }]);
    await passOn(context, holder, next);
    for (const { client } of [a, b])
      context.expect((await client.info()).counters.rejected).toEqual({});

    // A holder outlasts the leader.
    await a.agent.kill('SIGTERM');
    const last = hearsay(second, HOLD, b.env);
    await passOn(context, next, last);
  },
);

/** Time after which an idle leader has freed the record. */
const IDLE_MS = 15_000;
