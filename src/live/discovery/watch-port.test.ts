import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { SILENT } from '../../core/logger.ts';
import { joinCluster } from '../join-cluster.ts';
import { watchPort } from './watch-port.ts';

test('reports a silent process, its end, and a closed port', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reports: string[] = [];
  watchPort(address, 60_000, (result) => reports.push(result));
  const [socket] = await once(server, 'connection');
  await expect.poll(() => reports).toEqual(['open']);
  socket.destroy();
  await once(server.close(), 'close');
  await expect.poll(() => reports).toEqual(['open', 'refused']);
  watchPort(address, 60_000, (result) => reports.push(result));
  await expect.poll(() => reports).toEqual(['open', 'refused', 'refused']);
});

test('a node that starts without the map of a blocked seed says so', async ({ onTestFinished }) => {
  const server = createServer((socket) => socket.resume().on('error', () => {})).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  const seed = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const warnings: string[] = [];
  const logger = { ...SILENT, warn: (text: string) => void warnings.push(text) };
  const options = { name: 'a', bind: '127.0.0.1:0', seeds: [seed], startAloneAfterMs: 200 };
  const cluster = await joinCluster({ ...options, logger });
  onTestFinished(async () => void [await cluster.leave(), server.close()]);
  await expect.poll(() => warnings.join(), { timeout: 10_000 }).toContain(`${seed} is running`);
});
