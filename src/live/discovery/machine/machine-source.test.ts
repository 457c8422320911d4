import fs from 'node:fs';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LiveCluster } from '../../live-cluster.ts';
import type { ProcessList } from '../../../features/locks/contract/process-list.ts';
import { MachineSource } from './machine-source.ts';
import { discover } from '../discover.ts';
import { machineNodes, PATIENT } from '../../../../test/live/discovery/machine-nodes.ts';

const { top, clusters, log, logger, home, start, startIn, folder, entries } = machineNodes();

test('nodes without options find each other in a private folder, and leave no file', async () => {
  const [a, b] = [await start(), await start()];
  await expect.poll(() => [a.members.size, b.members.size], PATIENT).toEqual([2, 2]);
  expect(log.filter((line) => line.includes(a.name) && line.includes(home()))).toHaveLength(1);
  expect(fs.statSync(folder()).mode & 0o777).toBe(0o700);
  expect(entries()).toHaveLength(2);
  await b.leave();
  expect(entries()).toHaveLength(1);
  await b.join();
  expect(await b.lock('x', () => 'held')).toBe('held');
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

test('an unusable folder fails the call', async () => {
  const code = 'FOLDER_UNUSABLE';
  await start();
  fs.chmodSync(folder(), 0o755);
  await expect(start()).rejects.toMatchObject({ code });
  fs.chmodSync(folder(), 0o700);
  for (const path of [join(folder(), 'secret', 'below-a-file'), join(home(), 'long'.repeat(70))]) {
    await expect(async () =>
      discover({}, { variables: { HEARSAY_HOME: path } }),
    ).rejects.toMatchObject({ code });
  }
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
