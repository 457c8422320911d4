/** Stories of `status`, and other commands on an application, with real processes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import { AppProcess } from '../support/app-process.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { Program } from '../support/program.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const program = new Program();
const PATIENT = { timeout: 60_000, interval: 300 };

test('an agent warns until its seed answers', async () => {
  const seed = await program.agent('seed');
  seed.child.kill('SIGSTOP');
  const { socket } = await program.agent('a', ['--join', seed.address, '--start-alone-after', '1']);
  const headline = () => program.run(['status', '--socket', socket]).out;
  expect(headline()).toMatch(/^! One member is alone/);
  seed.child.kill('SIGCONT');
  await expect.poll(headline, PATIENT).toMatch(/^✓ All 2 members/);
});

test('an agent that is cut off three times blames nobody else', async () => {
  const config = join(program.folder, 'fast.yaml');
  const tuning = {
    probeIntervalMs: 200,
    probeTimeoutMs: 100,
    localHealth: false,
    reconnectIntervalMs: 500,
  };
  writeFileSync(config, JSON.stringify({ tuning }));
  const { address, socket } = await program.agent('ops', ['--config', config]);
  for (const name of ['web-1', 'web-2'])
    await program.agent(name, ['--config', config, '--join', address]);
  const status = () => new ControlClient(socket).status();
  for (let outages = 0; outages < 3; outages++) {
    program.run(['impair', '--cut', '127.0.0.1', '--socket', socket]);
    await expect.poll(status, PATIENT).toMatchObject({ verdict: 'cut-off', members: { dead: 2 } });
    program.run(['impair', '--off', '--socket', socket]);
    await expect.poll(status, PATIENT).toMatchObject({ members: { alive: 3 } });
  }
  expect((await status()).flapping).toEqual([]);
});

function application({ onTestFinished }: TestContext) {
  const home = temporaryFolder();
  const env = {
    ...oneMachineEnv(home),
    HEARSAY_HOME: join(home, 'hearsay'),
    HEARSAY_CLUSTER: 'shop',
  };
  const code = `const cluster = await (await import('hearsay')).joinCluster();
    cluster.answer('pid', () => process.pid);
    console.log('ready');`;
  const start = async () => {
    const app = new AppProcess(['--input-type=module', '-e', code], { env });
    onTestFinished(() => app.kill());
    await app.line(/^ready$/);
    return app;
  };
  return { start, run: (...args: string[]) => program.run([...args, '--app'], { env }).out };
}

test('a process that was replaced is only a note', async (context) => {
  const { run, start } = application(context);
  await start();
  await start();
  await (await start()).kill();
  await expect.poll(() => run('status'), PATIENT).toMatch(/^✗ 1 of 3 members failed/);
  expect(JSON.parse(run('members', '--status', 'failed', '--json'))).toHaveLength(1);
  await start();
  await expect.poll(() => run('status'), PATIENT).toMatch(/^✓ All 3 members[^]*came back/);
});

test('`evict` clears a process that will not come back', async (context) => {
  const { run, start } = application(context);
  await start();
  await start();
  await (await start()).kill();
  await expect.poll(() => run('status'), PATIENT).toMatch(/^✗ 1 of 3 members failed/);
  const [{ name }] = JSON.parse(run('members', '--status', 'dead', '--json'));
  expect(run('evict', '--app', name)).toBe(`evicted ${name}\n`);
  expect(run('status')).toMatch(/^✓ All 2 members/);
  expect(run('status', '--expect', '3')).toMatch(/^✗ Expected at least 3 members, but only 2/);
});

test('`query` reaches an application, and `info` hides the guest', async (context) => {
  const { run, start } = application(context);
  const { child } = await start();
  expect(run('query', 'pid')).toMatch(new RegExp(` ${child.pid}$`, 'm'));
  expect(run('info')).toMatch(/^cluster +shop\nmembers +1\n\n/);
});

test("a guest and an idle agent both report an application's obstacles", async (context) => {
  const seed = await program.agent('frozen');
  seed.child.kill('SIGSTOP');
  context.onTestFinished(() => void seed.child.kill('SIGCONT'));
  program.spawn([
    'agent',
    '--name',
    'waiting',
    '--bind',
    '127.0.0.1:0',
    '--join',
    seed.address,
    '--retry',
  ]);
  await expect
    .poll(() => program.run(['status', '--name', 'waiting']).out, PATIENT)
    .toContain(seed.address);

  const home = temporaryFolder();
  const env = { HEARSAY_HOME: join(home, 'hearsay'), HEARSAY_CLUSTER: 'shop' };
  const code = `const cluster = await (await import('hearsay')).joinCluster();
    cluster.lock('job', () => {}).catch(() => {});
    console.log('at', cluster.self.address);`;
  const app = new AppProcess(['--input-type=module', '-e', code], {
    env: { ...env, HEARSAY_BIND: '127.0.0.1:0', HEARSAY_JOIN: seed.address },
  });
  context.onTestFinished(() => app.kill());
  const address = String(await app.line(/^at \S+$/)).slice(3);
  const asGuest = () =>
    JSON.parse(
      program.run(['status', '--app', '--json'], { env: { ...env, HEARSAY_JOIN: address } }).out,
    );
  const blocked = { verdict: 'failing', locksBlocked: expect.stringContaining(seed.address) };
  await expect
    .poll(asGuest, PATIENT)
    .toMatchObject({ ...blocked, unreachableSeeds: { addresses: [seed.address] } });
  const { socket } = await program.agent('idle', ['--join', address], { env });
  await expect.poll(() => new ControlClient(socket).status(), PATIENT).toMatchObject(blocked);
});
