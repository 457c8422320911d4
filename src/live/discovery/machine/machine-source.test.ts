import fs from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../test/support/temporary-folder.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { DiscoveryOptions } from '../../../cluster/options/join-cluster-options.ts';
import { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import { Reconnector } from '../../../membership/discovery/reconnector.ts';
import { SILENT } from '../../../core/logger.ts';
import type { GuestRole } from '../../../membership/members/guest.ts';
import { joinCluster } from '../../join-cluster.ts';
import { LiveCluster } from '../../live-cluster.ts';
import type { ProcessList } from '../../../features/locks/contract/process-list.ts';
import { MachineSource } from './machine-source.ts';
import { ProcessFiles } from './process-files.ts';
import { discover } from '../discover.ts';
import { asGuest } from '../guest.ts';

const top = temporaryFolder();
const clusters: Cluster[] = [];
const PATIENT = { timeout: 60_000 };
let home = '';
let log: string[] = [];
const note = (text: string): void => void log.push(text);
const logger = { ...SILENT, info: note, warn: note };

beforeEach(() => {
  home = fs.mkdtempSync(join(top, 'h'));
  log = [];
  vi.stubEnv('HEARSAY_HOME', home);
  vi.stubEnv('HEARSAY_ONE_MACHINE', '1');
});
afterEach(async () => {
  await Promise.all(clusters.splice(0).map(async (cluster) => cluster.leave()));
  vi.unstubAllEnvs();
});

async function start(options: DiscoveryOptions = {}): Promise<Cluster> {
  const cluster = await joinCluster({ logger, ...options });
  clusters.push(cluster);
  return cluster;
}

async function startIn(root: string, environment: string, role?: GuestRole): Promise<Cluster> {
  const application = { name: 'shop', root, environment };
  const found = discover({ logger }, { application, isObserver: role === 'observer' });
  const discovery = role === undefined ? found : asGuest(found, role);
  const { cluster } = new LiveCluster(discovery.options, discovery);
  clusters.push(cluster);
  await cluster.join();
  return cluster;
}

const folder = (): string => join(home, fs.readdirSync(home)[0]!);
const entries = (): string[] => fs.readdirSync(folder()).filter((name) => name.endsWith('.json'));

test('nodes without options find each other in a private folder, and leave no file', async () => {
  const [a, b] = [await start(), await start()];
  await expect.poll(() => [a.members.size, b.members.size], PATIENT).toEqual([2, 2]);
  expect(log.filter((line) => line.includes(a.name) && line.includes(home))).toHaveLength(1);
  expect(fs.statSync(folder()).mode & 0o777).toBe(0o700);
  expect(entries()).toHaveLength(2);
  await b.leave();
  expect(entries()).toHaveLength(1);
  await b.join();
  expect(await b.lock('x', () => 'held')).toBe('held');
});

test('a new process greets only eight of eleven others, and all of them list it', async () => {
  for (let i = 0; i < 11; i++) await start();
  const greet = vi.spyOn(Reconnector.prototype, 'contactSome');
  onTestFinished(() => greet.mockRestore());
  await start();
  await expect.poll(() => clusters.every(({ members }) => members.size === 12), PATIENT).toBe(true);
  expect(
    Math.max(...greet.mock.calls.map(([, addresses, count = addresses.length]) => count)),
  ).toBe(8);
});

test('a new process gets the data although many older processes are blocked', async () => {
  await (await start()).map.set('key', 'value');
  const running = entries();
  for (let i = 0; i < 9; i++) {
    const server = createServer((socket) => socket.on('error', () => {}).resume());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const files = new ProcessFiles(folder()).add(`127.0.0.1:${port}`);
    onTestFinished(() => {
      files.remove();
      server.close();
    });
  }
  for (const name of entries())
    if (!running.includes(name)) fs.utimesSync(join(folder(), name), 1, 1);
  expect((await start()).map.get('key')).toBe('value');
});

test('checkouts and environments stay apart, and a missing NODE_ENV is reported', async () => {
  const all = [
    await startIn('/srv/a', 'production'),
    await startIn('/srv/b', 'production'),
    await startIn('/srv/a', 'test'),
    await startIn('/srv/a', 'development'),
  ];
  expect(all.map(({ members }) => members.size)).toEqual([1, 1, 1, 1]);
  const warnings = (): string[] => log.filter((line) => line.includes('NODE_ENV=production'));
  await expect.poll(warnings, PATIENT).toHaveLength(1);
});

test('given options win, and the name in a data directory holds', async () => {
  const dataDir = join(top, 'data');
  const first = await start({ dataDir, cluster: 'blue', tags: { role: 'db' } });
  const other = await start({ cluster: 'green' });
  expect([first.self.tags, other.members.size]).toEqual([{ role: 'db' }, 1]);
  await first.leave();
  expect((await start({ dataDir, cluster: 'blue' })).name).toBe(first.name);
});

test('ended processes are removed, also if their pid and port are in use again', async () => {
  const first = await start();
  const entry = JSON.parse(fs.readFileSync(join(folder(), entries()[0]!), 'utf8')) as object;
  await first.leave();
  const stranger = createServer().listen(0, '127.0.0.1');
  await once(stranger, 'listening');
  const address = `127.0.0.1:${(stranger.address() as { port: number }).port}`;
  const write = (digit: string, text: string): string => {
    const path = join(folder(), `${digit.repeat(12)}.json`);
    fs.writeFileSync(path, text);
    return path;
  };
  write('1', JSON.stringify({ ...entry, address }));
  write('2', '');
  fs.utimesSync(write('3', JSON.stringify({ ...entry, address, boot: 'earlier' })), 1, 1);
  expect(await (await start()).lock('x', () => 'held')).toBe('held');
  expect(entries()).toHaveLength(1);
  stranger.close();
});

test('a holder whose folder is cleaned gives up its lock, and restores its files', async () => {
  const cluster = await start();
  const [path, secret] = [folder(), fs.readFileSync(join(folder(), 'secret'), 'utf8')];
  const held = cluster.lock('x', async ({ signal, token }) => {
    fs.rmSync(home, { recursive: true });
    await once(signal, 'abort');
    return { token, reason: signal.reason as unknown };
  });
  // The lease ends with the entry, so the call itself usually rejects.
  const lost = await held.catch(({ result }: { result: Awaited<typeof held> }) => result);
  expect(lost.reason).toMatchObject({ code: 'LOCK_LOST' });
  expect(await cluster.lock('x', ({ token }) => token)).toBeGreaterThan(lost.token);
  expect(fs.readFileSync(join(path, 'secret'), 'utf8')).toBe(secret);
});

test('an unusable folder fails the call', async () => {
  const code = 'FOLDER_UNUSABLE';
  await start();
  fs.chmodSync(folder(), 0o755);
  await expect(start()).rejects.toMatchObject({ code });
  fs.chmodSync(folder(), 0o700);
  for (const path of [join(folder(), 'secret', 'below-a-file'), join(home, 'long'.repeat(70))]) {
    await expect(async () =>
      discover({}, { variables: { HEARSAY_HOME: path } }),
    ).rejects.toMatchObject({ code });
  }
});

test('programs do not see guests, and only a voter is listed', async () => {
  const voter = await startIn('/srv/a', 'production', 'voter');
  const app = await voter.lock('x', async () => {
    const cluster = await startIn('/srv/a', 'production');
    const observer = await startIn('/srv/a', 'production', 'observer');
    expect(await cluster.lock('x', { ifAvailable: true }, () => 'held')).toBeUndefined();
    expect(await observer.locks()).toMatchObject([{ name: 'x', holder: voter.name }]);
    await expect.poll(() => observer.members.size, PATIENT).toBe(1);
    await expect.poll(() => cluster.load.members, PATIENT).toBe(3);
    expect(cluster.lockStatus.voters).not.toContain(observer.name);
    return cluster;
  });
  expect(entries()).toHaveLength(2);
  expect(app.members.size).toBe(1);
  expect([...app.members.all(), ...app.ring('rooms').members].map(({ name }) => name)).toEqual([
    app.name,
    app.name,
  ]);
  const write = app.map.set('k', 1, { replicas: 1, timeoutMs: 300 });
  await expect(write).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
  const events: string[] = [];
  app
    .on('member-left', ({ type }) => events.push(type))
    .on('isolated', ({ type }) => events.push(type));
  await Promise.all(clusters.filter((each) => each !== app).map(async (each) => each.leave()));
  await expect.poll(() => app.load.certificates, PATIENT).toBe(2);
  expect([...events, ...log.filter((line) => line.startsWith(`member ${voter.name}`))]).toEqual([]);
});

test('a process that refuses locks is not taken for one whose voters may grant them', async () => {
  const application = { name: 'shop', root: '/srv/a', environment: 'production' };
  const found = discover({ logger }, { application });
  const source = new MachineSource(
    { application, given: {}, variables: process.env, isObserver: false },
    'refused',
  );
  const { cluster } = new LiveCluster(
    { ...found.options, referee: undefined },
    { ...found, source },
  );
  clusters.push(cluster);
  await cluster.join();
  const list = found.source.processes as ProcessList;
  expect([list.addresses(), list.isRefereed]).toEqual([[cluster.self.address], true]);
});

test('a node restores its files, also if the folder has been calm', async () => {
  await start();
  const confirm = vi.spyOn(HearsayProtocol.prototype, 'discovered');
  const isRepeated = () =>
    confirm.mock.calls.length > new Set(confirm.mock.calls.map((call) => call[2])).size;
  await expect.poll(isRepeated, PATIENT).toBe(true);
  confirm.mockRestore();
  fs.rmSync(join(folder(), entries()[0]!));
  await expect.poll(entries, PATIENT).toHaveLength(1);
});
