import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { isListening } from './is-listening.ts';

test('tells a silent process from one that has ended, and closes its connection', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await isListening('127.0.0.1', port, 60_000)).toBe(true);
  await once(server.close(), 'close');
  expect(await isListening('127.0.0.1', port, 60_000)).toBe(false);
});
