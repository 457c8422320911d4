import { createSocket } from 'node:dgram';
import { readdirSync } from 'node:fs';
import { createServer, Server } from 'node:net';
import { once } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { EchoHost } from '../../../test/live/net/echo-host.ts';
import { portOf } from '../../core/index.ts';
import { closeSockets, isTransientError, openSockets } from './sockets.ts';

const ip = '127.0.0.1';

test('UDP and TCP use the same port', async () => {
  const sockets = await openSockets([{ ip, port: 0 }]);
  const port = portOf(sockets.places[0]!);
  expect(sockets.udp[0]?.address().port).toBe(port);
  expect(sockets.tcp[0]?.address()).toMatchObject({ port });
  await expect(openSockets([{ ip, port }])).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  await closeSockets(sockets);
});

test('a port is in use if UDP or TCP is', async () => {
  const udp = createSocket('udp4').bind(0, '127.0.0.1');
  await once(udp, 'listening');
  const taken = openSockets([{ ip, port: udp.address().port }]);
  await expect(taken).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  udp.close();
  const tcp = createServer().listen(0, '127.0.0.1');
  await once(tcp, 'listening');
  const { port } = tcp.address() as { port: number };
  await expect(openSockets([{ ip, port }])).rejects.toMatchObject({ code: 'PORT_IN_USE' });
  tcp.close();
});

test('on Windows, another port is tried if the free one is reserved for TCP', async () => {
  const listen = vi.spyOn(Server.prototype, 'listen');
  onTestFinished(() => listen.mockRestore());
  const open = async (platform: NodeJS.Platform) => {
    listen.mockImplementationOnce(() => {
      throw Object.assign(new Error('reserved'), { code: 'EACCES' });
    });
    return openSockets([{ ip, port: 0 }], 'udp', platform);
  };
  await expect(open('linux')).rejects.toMatchObject({ code: 'ADDRESS_UNAVAILABLE' });
  await closeSockets(await open('win32'));
});

test('a failed bind leaves no descriptor open', async () => {
  const sockets = await openSockets([{ ip, port: 0 }]);
  const port = portOf(sockets.places[0]!);
  const before = readdirSync('/dev/fd').length;
  for (let i = 0; i < 20; i++) await openSockets([{ ip, port }]).catch(() => {});
  // Other tests of this process may close one at the same time.
  expect(readdirSync('/dev/fd').length).toBeLessThan(before + 10);
  await closeSockets(sockets);
});

test.each([
  [{ bind: { ip: '192.0.2.1', port: 0 }, insecure: true }, 'ADDRESS_UNAVAILABLE'],
  [{ bind: { ip: '0.0.0.0', port: 0 } }, 'NOT_LOOPBACK'],
  [{ bind: { ip: 'localhost', port: 0 } }, 'BAD_OPTION'],
  [{ bind: { ip: '127.0.0.1', port: 65536 } }, 'BAD_OPTION'],
  [{ cluster: '' }, 'BAD_OPTION'],
  [{ advertise: { ip: 'example.net' } }, 'BAD_OPTION'],
])('the options %j are refused with %s', async (options, code) => {
  await expect(EchoHost.open(options)).rejects.toMatchObject({ code });
});

test('an error in the configuration closes the sockets', async () => {
  const sockets = await openSockets([{ ip, port: 0 }]);
  const port = portOf(sockets.places[0]!);
  await closeSockets(sockets);
  const bind = { ip: '127.0.0.1', port };
  const config = (): never => {
    throw new RangeError('planted');
  };
  await expect(EchoHost.open({ bind, config })).rejects.toThrow(RangeError);
  const next = await EchoHost.open({ bind });
  await next.host.stop();
});

test('with a wildcard bind the node advertises an address of the machine', async () => {
  const places: number[] = [];
  const options = { insecure: true, bind: { ip: '0.0.0.0', port: 0 } };
  const a = await EchoHost.open({
    ...options,
    config: (place) => void places.push(place.packetBytesMax),
  });
  const b = await EchoHost.open();
  expect(a.address).not.toMatch(/^0\.0\.0\.0/);
  expect(places).toEqual([1341]);
  a.ask(b, 'x');
  expect((await b.received('x', 'ask')).address).toBe(a.address);
  await Promise.all([a.host.stop(), b.host.stop()]);
});

test('too few file descriptors do not stop a node, but a closed socket does', () => {
  const error = (code: string) => Object.assign(new Error(code), { code });
  expect(isTransientError(error('EMFILE'))).toBe(true);
  expect(isTransientError(error('ECONNRESET'))).toBe(true);
  expect(isTransientError(error('EBADF'))).toBe(false);
  expect(isTransientError(new Error('planted'))).toBe(false);
});
