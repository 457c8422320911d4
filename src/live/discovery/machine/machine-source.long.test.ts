import fs from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import { Reconnector } from '../../../membership/discovery/reconnector.ts';
import { ProcessFiles } from './process-files.ts';
import { machineNodes, PATIENT } from '../../../../test/live/discovery/machine-nodes.ts';

const { clusters, log, home, start, startIn, folder, entries } = machineNodes();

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

test('a holder whose folder is cleaned gives up its lock, and restores its files', async () => {
  const cluster = await start();
  const [path, secret] = [folder(), fs.readFileSync(join(folder(), 'secret'), 'utf8')];
  const held = cluster.lock('x', async ({ signal, token }) => {
    fs.rmSync(home(), { recursive: true });
    await once(signal, 'abort');
    return { token, reason: signal.reason as unknown };
  });
  // The lease ends with the entry, so the call itself usually rejects.
  const lost = await held.catch(({ result }: { result: Awaited<typeof held> }) => result);
  expect(lost.reason).toMatchObject({ code: 'LOCK_LOST' });
  expect(await cluster.lock('x', ({ token }) => token)).toBeGreaterThan(lost.token);
  expect(fs.readFileSync(join(path, 'secret'), 'utf8')).toBe(secret);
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
