// A web server with WebSockets, a job every second and a task that only one process runs.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server as TcpServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from 'hearsay';
import { createRunCoordinator } from 'hearsay/node-cron';
import { createAdapter } from 'hearsay/socket.io';
import cron from 'node-cron';
import { Server } from 'socket.io';

const cluster = await joinCluster();
const about = () => ({ member: cluster.self.name, members: cluster.members.size });
const server = createServer((_, response) => response.end(JSON.stringify(about())));
// Without long-polling, a client needs no sticky session.
const io = new Server(server, { adapter: createAdapter(cluster), transports: ['websocket'] });
io.on('connection', (socket) => socket.emit('hello', about()));
process.once('SIGINT', stop).once('SIGTERM', stop);

await cluster.lock('migrations', async ({ signal, token }) => {
  console.log('holds migrations with token', token);
  await sleep(100, undefined, { signal }); // your migrations
  console.log('frees migrations');
});

cluster.singleton('importer', async ({ signal, token }) => {
  console.log('holds importer with token', token);
  await once(signal, 'abort'); // your long-running work; stop when the signal aborts
  console.log('frees importer');
});

cron.setRunCoordinator(createRunCoordinator(cluster, { timeoutMs: 180_000 }));
cron.schedule('* * * * * *', tick, { name: 'tick', distributed: true });

await once(server.listen(process.env.PORT ?? 3000, process.env.HOST), 'listening');
console.log('serves on port', server.address().port);

function tick({ date }) {
  console.log('runs tick', date.toISOString());
  io.emit('tick', date.toISOString()); // reaches the clients of all processes
}

async function stop() {
  for (const task of cron.getTasks().values()) await task.stop();
  // Close only the port first, or Node.js 26 drops connections whose request is in transit.
  TcpServer.prototype.close.call(server);
  await sleep(200);
  setTimeout(() => server.closeAllConnections(), 3000); // in case a proxy keeps them busy
  await io.close();
  await cluster.leave();
  process.exit();
}
