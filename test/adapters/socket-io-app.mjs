// A socket.io server that its clients control.
import { createServer } from 'node:http';
import { joinCluster } from 'hearsay';
import { createAdapter } from 'hearsay/socket.io';
import { Server } from 'socket.io';
import parser from 'socket.io-msgpack-parser';

const [name, ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
const http = createServer();
const io = new Server(http, {
  adapter: createAdapter(cluster),
  maxHttpBufferSize: 1e8,
  ...(name.startsWith('recovering') && { connectionStateRecovery: {} }),
  ...(name.includes('msgpack') && { parser }),
});
process.once('SIGTERM', () => void io.close().then(() => cluster.leave()));
for (const namespace of [io.of('/'), io.of('/admin')]) {
  const patient = namespace.timeout(600_000);
  const commands = {
    emit: (rooms, value) => namespace.to(rooms).emit('news', value),
    join: (id, room) => namespace.in(id).socketsJoin(room),
    sockets: async () => (await patient.fetchSockets()).map(({ data }) => data.server),
    clients: () => patient.emitWithAck('name'),
    echoes: (value) => patient.emitWithAck('echo', value),
    burst: (values) => values.forEach((value) => namespace.emit('news', value)),
    servers: () => namespace.serverSideEmitWithAck('name'),
  };
  namespace.on('name', (reply) => reply(name));
  namespace.on('connection', (socket) => {
    socket.data.server = name;
    socket.onAny(async (command, ...args) => args.at(-1)(await commands[command](...args)));
  });
}
http.listen(0, '127.0.0.1', () => console.log(`up ${cluster.self.address} ${http.address().port}`));
