/** A member of the built package or of the last release: encrypted, with default options. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Library from '../../../src/entries/hearsay.ts';
import type * as SocketIo from '../../../src/entries/socket.io.ts';
import { until } from '../../../test/systems/live/program-process.ts';
import { CALLED, heardBy, KEYS, TOPICS } from '../works.ts';
import { PIPELINE_MESSAGES, type Client, type ClientOptions, type Message } from './client.ts';

export async function connect(options: ClientOptions): Promise<Client> {
  const { index, processes, address, secret, folder } = options;
  const load = createRequire(join(folder, 'package.json'));
  const cluster = await (load('hearsay') as typeof Library).joinCluster({
    name: String(index),
    bind: '127.0.0.1:0',
    seeds: address === undefined ? [] : [address],
    secret,
  });
  const allJoined = () => until('all have joined', () => cluster.members.size === processes);
  return {
    address: cluster.self.address,
    async events({ receive, receiveGap }) {
      const topic = cluster.topic<Message>('load');
      topic.on((notice) => {
        if (notice.type === 'event') receive(notice.value);
        else receiveGap(Number(notice.origin), notice.from - 1, notice.to - 1);
      });
      await allJoined();
      return (message) => topic.publish(message, { wait: true });
    },
    async topics({ receive }) {
      const topics = TOPICS.map((name) => cluster.topic<Message>(name));
      for (const topic of heardBy(index, topics))
        topic.on((notice) => notice.type === 'event' && receive(notice.value));
      await allJoined();
      return (message) => topics[message.number % topics.length]!.publish(message, { wait: true });
    },
    async calls({ receive }) {
      cluster.receive<Message>('echo', ({ payload }) => {
        receive(payload);
        return payload;
      });
      await allJoined();
      return (message) => cluster.send(String(CALLED), 'echo', message);
    },
    async writes({ receive }) {
      cluster.on('map-changed', ({ value }) => receive(value as unknown as Message));
      await allJoined();
      const { awaits } = options.work;
      const given = awaits === 'none' ? { replicas: 0 } : undefined;
      return (message) => {
        const written = cluster.map.set(`key/${message.number % KEYS}`, message, given);
        return awaits || (message.number + 1) % PIPELINE_MESSAGES === 0 ? written : undefined;
      };
    },
    async socketAdapter() {
      return (load('hearsay/socket.io') as typeof SocketIo).createAdapter(cluster);
    },
    suspicions: () => cluster.counters().protocol.suspicions.raised,
  };
}
