/** One server of `socket-io.ts`. The argument `heartbeats` selects the base class alone. */
import { createServer } from 'node:http';
import { Server } from 'socket.io';
import { ClusterAdapterWithHeartbeat, type ClusterMessage } from 'socket.io-adapter';
import { createAdapter } from '../../src/adapters/socket.io/index.ts';
import type { Cluster } from '../../src/entries/hearsay.ts';
import { runServer } from './server-processes.ts';

/** Uses the cluster only to carry messages, with the default heartbeats of socket.io. */
function heartbeatAdapter(cluster: Cluster) {
  return class extends ClusterAdapterWithHeartbeat {
    constructor(namespace: unknown) {
      super(namespace, {});
      cluster.receive<ClusterMessage>('bus', ({ payload }) => this.onMessage(payload));
    }

    protected override async doPublish(message: object): Promise<string> {
      for (const member of cluster.members) cluster.send(member, 'bus', message).catch(() => {});
      return '';
    }

    protected override async doPublishResponse(_: string, response: object): Promise<void> {
      await this.doPublish(response);
    }
  };
}

await runServer((cluster) => {
  const http = createServer();
  const create = process.argv[2] === 'heartbeats' ? heartbeatAdapter : createAdapter;
  const io = new Server(http, { adapter: create(cluster) });
  io.on('connection', (socket) => {
    socket.on('broadcast', (...args) => io.emit('news', ...args));
    socket.on('count', async (reply) => reply((await io.fetchSockets().catch(() => [])).length));
  });
  return http;
});
