import { EventEmitter, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { joinCluster } from '../../src/entries/hearsay.ts';
import { writeSamples } from '../manual/sample-files.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { NextSite, pathsOf, type NextServer } from './next-site.ts';

const seed = await joinCluster({ name: 'seed', bind: '127.0.0.1:0' });
const site = new NextSite(seed, temporaryFolder());
const PATIENT = { timeout: 20_000 };
let buildOutput: string;
let a: NextServer, b: NextServer, c: NextServer;

beforeAll(async () => {
  buildOutput = await site.build();
  [a, b, c] = await Promise.all([
    site.start('start'),
    site.start('start'),
    site.start('standalone'),
  ]);
}, BUILD_MS_MAX);

afterAll(async () => {
  await site.close();
  await seed.leave();
});

/** Returns the different versions that the servers show. */
async function versions(tag: string, servers = [a, b, c]): Promise<number[]> {
  const reads = servers.flatMap((server) => pathsOf(tag).map(async (path) => server.version(path)));
  return [...new Set(await Promise.all(reads))];
}

async function cacheAndChange(tag: string, servers = [a, b, c]): Promise<void> {
  await versions(tag, servers);
  await versions(tag, servers);
  site.versions.set(tag, 1);
  expect(await versions(tag, servers)).toEqual([0]);
}

/** Waits until the earlier updates of `a` have arrived, by sending another update. */
async function delivered(): Promise<void> {
  await versions('marker');
  const version = (site.versions.get('marker') ?? 0) + 1;
  site.versions.set('marker', version);
  await a.update({ tag: 'marker' });
  await expect.poll(async () => versions('marker'), PATIENT).toEqual([version]);
}

test('each server starts one node without a request, and the build starts none', async () => {
  expect(buildOutput).not.toMatch(/setting up|HearsayWarning/);
  await expect.poll(() => seed.members.size, PATIENT).toBe(4);
  const names = await Promise.all([a, b, c].map(async (server) => server.text('/cluster')));
  expect(new Set(seed.members.all().map(({ name }) => name))).toEqual(new Set(['seed', ...names]));
});

test('revalidateTag without a profile expires all kinds of entries', async () => {
  await cacheAndChange('expired');
  await a.update({ tag: 'expired' });
  await delivered();
  expect(await versions('expired')).toEqual([1]);
  await cacheAndChange('other');
  site.versions.set('expired', 2);
  expect(await versions('expired')).toEqual([1]);
});

test('revalidateTag with a profile serves stale entries and replaces them', async () => {
  await cacheAndChange('stale');
  await a.update({ tag: 'stale', profile: 'max' });
  await delivered();
  const [page, useCache, ...data] = pathsOf('stale');
  for (const path of [page!, ...data]) expect(await c.version(path)).toBe(0);
  expect(await b.version(useCache!)).toBe(0);
  await expect.poll(async () => versions('stale'), PATIENT).toEqual([1]);
});

test('revalidatePath reaches all servers', async () => {
  await cacheAndChange('path');
  for (const path of pathsOf('path')) await a.update({ path });
  await delivered();
  expect(await versions('path')).toEqual([1]);
});

test('res.revalidate reaches all servers', async () => {
  const read = async () => Promise.all([a, b, c].map(async (one) => one.version('/post/post')));
  site.versions.set('post', 1);
  expect(await read()).toEqual([0, 0, 0]);
  await c.text('/api/revalidate?path=/post/post');
  await expect.poll(read, PATIENT).toEqual([1, 1, 1]);
});

test('updateTag in a server action reaches all servers', async () => {
  await cacheAndChange('action');
  const body = new FormData();
  body.set(/\$ACTION_ID_\w+/.exec(await a.text('/action'))![0], '');
  await a.text('/action', { method: 'POST', body });
  await delivered();
  expect(await versions('action')).toEqual([1]);
});

test('an update expires running computations, and a page that shares one', async () => {
  const gate = new EventEmitter();
  const [page, ...data] = pathsOf('slow');
  site.beforeAnswer = async () => once(gate, 'open');
  const reads = data.map(async (path) => b.version(path));
  await expect.poll(() => gate.listenerCount('open'), PATIENT).toBe(data.length);
  site.beforeAnswer = undefined;
  site.versions.set('slow', 1);
  await a.update({ tag: 'slow' });
  await delivered();
  reads.push(b.version(page!));
  await sleep(500); // Lets the page reach the running computation.
  gate.emit('open');
  await Promise.all(reads);
  await expect.poll(async () => versions('slow'), PATIENT).toEqual([1]);
});

test('an update outlasts its killed sender and reaches a later server', async () => {
  await cacheAndChange('crash');
  site.versions.set('untouched', 1);
  await a.update({ tag: 'crash' });
  await delivered();
  await a.process.kill('SIGKILL');
  a = await site.start('standalone');
  expect(await versions('crash')).toEqual([1]);
  expect(await a.version('/page/untouched')).toBe(0);
  site.versions.set('crash', 2);
  await b.update({ tag: 'crash' });
  await expect.poll(async () => versions('crash'), PATIENT).toEqual([2]);
});

test('a server that cannot join serves, and sends its updates later', async () => {
  await using blocker = await joinCluster({ name: 'blocker', bind: '127.0.0.1:0' });
  const alone = await site.start('start', { HEARSAY_BIND: blocker.self.address });
  expect(await alone.text('/cluster')).toBe('not joined');
  await alone.process.line(/is not sharing tag updates/);
  await cacheAndChange('alone', [alone, b]);
  await alone.update({ tag: 'alone' });
  await expect.poll(async () => versions('alone', [alone]), PATIENT).toEqual([1]);
  await blocker.leave();
  await expect.poll(async () => versions('alone', [b]), PATIENT).toEqual([1]);
});

/** Returns the variables of a site on one machine, and a guest that looks at it. */
async function oneMachine(cluster: string) {
  const { HEARSAY_HOME } = process.env;
  const unset = { HEARSAY_JOIN: undefined, HEARSAY_BIND: undefined };
  const HEARSAY_CLUSTER = `${cluster}-${process.pid}`;
  const guest = await joinCluster({ cluster: HEARSAY_CLUSTER, oneMachine: true, guest: true });
  onTestFinished(async () => guest.leave());
  const counts = () =>
    [...guest.members]
      .flatMap((member) => [...guest.stateOf(member).entries()])
      .map(([key, count]) => `${key} ${Number(count)}`)
      .sort();
  return {
    guest,
    counts,
    env: { ...unset, HEARSAY_HOME, HEARSAY_CLUSTER, HEARSAY_ONE_MACHINE: '1' },
  };
}

const POST = { method: 'POST' };

test('under pm2 and standalone, each process is one member for the cache and the app', async () => {
  const { guest, counts, env } = await oneMachine('pm2');
  const servers = await Promise.all([site.startUnderPm2(env), site.start('standalone', env)]);
  const [pm2, standalone] = servers;
  await expect.poll(async () => (await guest.query('code').result).answered, PATIENT).toBe(3);
  expect(await standalone.text('/mail', POST)).toBe(await standalone.text('/cluster'));
  await pm2.text('/mail', POST);
  await expect
    .poll(counts, PATIENT)
    .toEqual(['importer/first 1', ...Array(3).fill('mail/first 2')]);
  await cacheAndChange('pm2', [standalone]);
  await pm2.update({ tag: 'pm2' });
  await expect.poll(async () => versions('pm2', servers), PATIENT).toEqual([1]);
  expect(guest.members.all()).toHaveLength(3);
  for (const server of servers) {
    expect(server.process.lines.join('\n')).not.toContain('HearsayWarning');
    await server.text('/plain', POST);
    await server.process.line(/HearsayWarning: .*shareCluster/);
  }
});

test('a page that was rendered again does not return to the build after a restart', async () => {
  const first = await site.start('standalone', (await oneMachine('first')).env);
  site.versions.set('untouched', 2);
  expect(await first.version('/page/untouched')).toBe(0);
  await first.update({ tag: 'untouched' });
  await expect.poll(async () => first.version('/page/untouched'), PATIENT).toBe(2);
  await first.process.kill();
  const second = await site.start('standalone', (await oneMachine('second')).env);
  expect(await second.version('/page/untouched')).toBe(2);
});

test('next dev stays one member, which runs the newest code and receives updates', async () => {
  const { guest, counts, env } = await oneMachine('dev');
  const dev = await site.start('dev', env);
  const name = await dev.text('/mail', POST);
  for (const [before, after] of [
    ['first', 'second'],
    ['second', 'third'],
  ] as const) {
    site.save('app/shared.js', before, after);
    const load = async () => dev.text('/mail', { method: 'OPTIONS' }).then(counts);
    await expect.poll(load, PATIENT).toContain(`importer/${after} 1`);
  }
  expect(await dev.text('/mail', POST)).toBe(name);
  await expect.poll(counts, PATIENT).toEqual(['importer/third 1', 'mail/first 1', 'mail/third 1']);
  await cacheAndChange('dev', [dev]);
  expect(guest.members.all()).toMatchObject([{ name }]);
  const other = await site.start('standalone', env);
  await other.update({ tag: 'dev' });
  await expect.poll(async () => versions('dev', [dev]), PATIENT).toEqual([1]);
});

/** Writes the files of the guide, and a route with a cached value. */
function writeGuide(folder: string): void {
  // The first setting prevents requests to the internet. The second finds the installed packages.
  const settings = `experimental: { agentUpgrade: false },
    outputFileTracingRoot: ${JSON.stringify(join(folder, '..'))},`;
  const change = (code: string) => code.replace('cacheHandler:', `${settings} $&`);
  writeSamples('docs/guide/next.md', folder, change, { asJavaScript: true });
  const route = `import { revalidateTag, unstable_cache } from 'next/cache';
    const read = unstable_cache(async () => Math.random(), [], { tags: ['random'] });
    export const GET = async () => Response.json(await read());
    export const POST = () => new Response(revalidateTag('random', { expire: 0 }));`;
  writeFileSync(join(folder, 'app/route.js'), route);
}

test('the app of the guide publishes and revalidates on all servers', async () => {
  const { env } = await oneMachine('guide');
  const [here, there] = (await site.startOther(writeGuide, env)) as [NextServer, NextServer];
  const read = async () => there.text('/');
  await expect.poll(async () => (await read()) === (await read()), PATIENT).toBe(true);
  const cached = await read();
  await here.text('/news', { ...POST, body: 'hello' });
  await there.process.line(/^news: hello$/);
  expect(await read()).toBe(cached);
  await here.text('/', POST);
  await expect.poll(read, PATIENT).not.toBe(cached);
});
