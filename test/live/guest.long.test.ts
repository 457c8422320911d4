/** Scripts with HEARSAY_GUEST=1, and builds, as real processes beside a server. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Server } from 'socket.io';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { createAdapter } from '../../src/adapters/socket.io/index.ts';
import { joinCluster, type Cluster } from '../../src/entries/hearsay.ts';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { withCode } from '../support/with-code.ts';

const [home, dataDir] = [temporaryFolder(), temporaryFolder()];
const OPTIONS = { cluster: 'shop', oneMachine: true };
let server: Cluster;

beforeAll(async () => {
  vi.stubEnv('HEARSAY_HOME', home);
  server = await joinCluster({ ...OPTIONS, dataDir });
}, BUILD_MS_MAX);

afterAll(async () => {
  await server.leave();
  vi.unstubAllEnvs();
});

function start(code: string, options = {}, variables = {}): AppProcess {
  const text = `import { joinCluster } from 'hearsay';
    const cluster = await joinCluster(${JSON.stringify(options)});
    ${code}`;
  const own = { HEARSAY_HOME: home, HEARSAY_CLUSTER: 'shop', HEARSAY_GUEST: '1' };
  const env = { ...oneMachineEnv(home), ...own, ...variables };
  return new AppProcess(['--input-type=module', '-e', text], { env });
}

async function outputOf(script: AppProcess): Promise<string[]> {
  if ((await script.ended()) !== 0) throw new Error(script.lines.join('\n'));
  return script.lines;
}

const SERVER_MODULE = `
  cluster.setTags(Object.fromEntries(Array.from({ length: 200 }, (_, i) => [i, 'x'])));
  cluster.state.set('load', 1);
  cluster.services.offer('web', { port: 80, check: () => true });
  cluster.topic('mail').on(() => {});
  cluster.closed.then(() => {});
  cluster.singleton('importer', () => console.log('singleton'));
  await cluster.runOnce('job', { due: Date.now() }, () => console.log('job'));`;

test('a script with the module and options of its server does no work, and ends', async () => {
  const events = server.events();
  server.receive('owners', () => server.ring('keys').members.map(({ name }) => name));
  const code = `${SERVER_MODULE}
    const [owner, ...others] = cluster.ring('keys').members;
    console.log(others.length, ...(await cluster.send(owner, 'owners')));`;
  const script = start(code, { dataDir, bind: server.self.address });
  expect(await outputOf(script)).toEqual([`0 ${server.name}`]);
  await server.map.set('end', true);
  expect((await events.next()).value).toMatchObject({ key: 'end' });
  await events.return();
  const files = readdirSync(home, { recursive: true, encoding: 'utf8' });
  expect(files.filter((file) => file.endsWith('.sock'))).toHaveLength(1);
});

test('guests that end together lose nothing that they have not awaited', async () => {
  let [events, notes] = [0, 0];
  server.topic('bulk').on(({ type }) => type === 'event' && events++);
  server.receive('note', () => notes++);
  const code = `console.log('joined');
    await process.stdin.toArray();
    for (let i = 0; i < 1000; i++) cluster.topic('bulk').publish('x'.repeat(500));
    cluster.map.set('large/' + cluster.name, cluster.name.repeat(50_000));
    cluster.notify(cluster.members, 'note');`;
  const guests = [1, 2, 3].map(() => start(code, { leaveTimeoutMs: 60_000 }));
  for (const guest of guests) await guest.line(/^joined/);
  for (const { child } of guests) child.stdin.end();
  const outputs = await Promise.all(guests.map(outputOf));
  expect(outputs).toEqual(guests.map(() => ['joined']));
  expect([events, notes, [...server.map.values('large/')].length]).toEqual([3000, 3, 3]);
});

test('a guest reads and invalidates a cache, and nobody waits for it afterwards', async () => {
  const users = server.cache('users');
  await users.set('ada', 'old');
  const code = `const users = cluster.cache('users');
    console.log(await users.getOrLoad('ada', () => 'loaded'));
    users.delete('ada');`;
  expect(await outputOf(start(code))).toEqual(['old']);
  expect(await users.get('ada')).toBeUndefined();
  expect(await users.clear()).toMatchObject({ unconfirmed: [] });
});

test('a guest stays while it waits for a lock', async () => {
  const script = await server.lock('migrations', async () => {
    const waiting = start(`cluster.lock('migrations', () => console.log('migrating'));`);
    await expect
      .poll(async () => (await server.locks())[0]?.waiters, { timeout: 60_000 })
      .toHaveLength(1);
    return waiting;
  });
  expect(await outputOf(script)).toEqual(['migrating']);
});

test('a guest without an application locks, but cannot write', async () => {
  const code = `await cluster.lock('migrations', () => cluster.map.set('schema', 2));`;
  const script = start(code, {}, { HEARSAY_CLUSTER: 'stopped' });
  await script.line(/HearsayError: map.set schema: this guest has no member/);
  expect(await script.ended()).toBe(1);
});

test('a rejected call that nobody awaits still fails the script', async () => {
  const script = start(`cluster.send('nobody', 'note');`);
  await script.line(/NO_SUCH_MEMBER/);
  expect(await script.ended()).toBe(1);
});

test.each([{}, { name: 'web', secretFile: 'missing' }])(
  'a build with %o joins nothing, and needs nothing',
  async (options) => {
    const code = `${SERVER_MODULE}
    (await import('hearsay/node-cron')).createRunCoordinator(cluster);
    await cluster.map.set('built', await cluster.cache('users').getOrLoad('ada', () => 1));
    await cluster.topic('built').publish(1);
    console.log(cluster.members.size, await cluster.lock('a', () => 'ran'));`;
    const pod = {
      HEARSAY_GUEST: '',
      HEARSAY_ONE_MACHINE: '',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
    };
    const variables = {
      ...pod,
      NEXT_PHASE: 'phase-production-build',
      HEARSAY_HOME: join(home, 'ci'),
    };
    expect(await outputOf(start(code, options, variables))).toEqual(
      expect.arrayContaining(['0 undefined', expect.stringContaining('the lock "a"')]),
    );
    expect(readdirSync(home)).not.toContain('ci');
  },
);

test('HEARSAY_GUEST lets a build visit the cluster', async () => {
  const count = async (HEARSAY_GUEST: string) =>
    outputOf(start('console.log(cluster.members.size)', {}, { HEARSAY_BUILD: '1', HEARSAY_GUEST }));
  expect(await count('0')).toEqual(
    expect.arrayContaining(['0', expect.stringContaining('HEARSAY_BUILD')]),
  );
  expect(await count('1')).toEqual(['1']);
});

test('refuses a value that is neither on nor off', async () => {
  await expect(joinCluster({ guest: 'perhaps' as never })).rejects.toThrow(
    withCode('BAD_OPTION', 'guest'),
  );
  await start('', {}, { HEARSAY_GUEST: 'perhaps' }).line(/HEARSAY_GUEST: .*perhaps/);
});

test('process.exit() after an emit of socket.io gives a warning', async () => {
  const io = new Server({ adapter: createAdapter(server) });
  onTestFinished(async () => io.sockets.adapter.close());
  const script = start(`const { Server } = await import('socket.io');
    const { createAdapter } = await import('hearsay/socket.io');
    const now = performance.now();
    new Server({ adapter: createAdapter(cluster) }).emit('news');
    performance.now = () => now;
    process.exit();`);
  expect((await outputOf(script)).join()).toContain('may be lost');
});

test('a guest cannot reset a rate limit that is not exact', async () => {
  const script = start(`const { createStore } = await import('hearsay/rate-limit');
    try {
      createStore(cluster, { exact: false }).resetKey('a');
    } catch (error) {
      console.log(error.code);
    }`);
  expect((await outputOf(script)).join()).toContain('BAD_OPTION');
});

test.each([
  ['cluster.map.set("exit", 1)', false],
  ['void cluster.map.set("exit", 1)', true],
  ['cluster.map.set("exit", 1, { replicas: 0 })', true],
  ['cluster.topic("exit").publish(1)', false],
  ['void cluster.topic("exit").publish(1)', true],
  ['cluster.notify(cluster.members, "note")', true],
  ['cluster.map.set("exit", 2, { replicas: 1 })', false],
  ['cluster.map.set("exit", 3); await cluster.leave()', false],
])('process.exit() after %s gives a warning: %s', async (call, warns) => {
  // The clock stands still, so that a slow machine gives the same result.
  const script = start(`const now = performance.now();
    await ${call};
    performance.now = () => now;
    process.exit();`);
  expect((await outputOf(script)).join().includes('may be lost')).toBe(warns);
});
