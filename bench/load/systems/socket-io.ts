/** A socket.io server and the client of one user, both in this process. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Server, type ServerOptions } from 'socket.io';
import { io as connect } from 'socket.io-client';
import { until } from '../../../test/systems/live/program-process.ts';
import { USERS } from '../works.ts';
import type { ClientOptions, Receiver, Send } from './client.ts';

export async function emits(
  adapter: ServerOptions['adapter'],
  { index, processes }: ClientOptions,
  { receive }: Receiver,
): Promise<Send> {
  const http = createServer();
  const io = new Server(http, { adapter });
  io.on('connection', (socket) => void socket.join(`user/${index}`));
  await once(http.listen(0, '127.0.0.1'), 'listening');
  const { port } = http.address() as AddressInfo;
  const client = connect(`http://127.0.0.1:${port}`, { transports: ['websocket'] });
  await new Promise<void>((resolve) => client.on('news', receive).once('connect', resolve));
  const isComplete = async () => (await io.sockets.adapter.serverCount()) === processes;
  await until('the servers know each other', isComplete);
  return (message) => {
    for (let user = 0; user < USERS; user++) io.to(`user/${user}`).emit('news', message);
    return undefined;
  };
}
