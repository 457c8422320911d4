/** What the ordinary application needs, from hearsay or from Redis, with default options. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as Library from '../../src/entries/hearsay.ts';
import { until } from '../../test/systems/live/program-process.ts';
import { CLIENTS, type Client } from '../cache/clients.ts';
import type { Message } from '../load/systems/client.ts';

export interface Services {
  readonly cache: Client;
  /** Starts to listen, and returns the function that publishes. */
  topic(name: string, listener: Listener): Promise<(message: Message) => Promise<unknown>>;
  /** Starts to watch all keys, and returns the function that writes. */
  map(listener: Listener): Promise<(key: string, message: Message) => Promise<unknown>>;
  lock(name: string, run: () => Promise<void>): Promise<unknown>;
  runOnce(key: string, due: number, run: () => void): Promise<unknown>;
}

type Listener = (message: Message) => void;

/** Loads the package in `folder`, and finds the other processes in `home`. */
export async function joinAll(
  folder: string,
  home: string,
  processes: number,
): Promise<Library.Cluster> {
  process.env['HEARSAY_HOME'] = home;
  const library = createRequire(join(folder, 'package.json'))('hearsay') as typeof Library;
  const cluster = await library.joinCluster({ oneMachine: true });
  await until('all have joined', () => cluster.members.size === processes);
  return cluster;
}

export async function onHearsay(cluster: Library.Cluster): Promise<Services> {
  return {
    cache: await CLIENTS.hearsay(cluster),
    async topic(name, listener) {
      const topic = cluster.topic<Message>(name);
      topic.on((notice) => notice.type === 'event' && listener(notice.value));
      return (message) => topic.publish(message);
    },
    async map(listener) {
      cluster.on('map-changed', ({ value }) => listener(value as unknown as Message));
      return (key, message) => cluster.map.set(key, message);
    },
    lock: (name, run) => cluster.lock(name, run),
    runOnce: (key, due, run) => cluster.runOnce(key, { due }, run),
  };
}

export async function onRedis(url: string): Promise<Services> {
  const { Redis } = await import('ioredis');
  const { Redlock } = await import('../support/redlock.ts');
  const [commands, subscriber] = [new Redis(url), new Redis(url)];
  const redlock = new Redlock([commands]);
  const listeners = new Map<string, Listener>();
  subscriber.on('message', (name, json) => listeners.get(name)!(JSON.parse(json) as Message));
  const topic: Services['topic'] = async (name, listener) => {
    listeners.set(name, listener);
    await subscriber.subscribe(name);
    return (message) => commands.publish(name, JSON.stringify(message));
  };
  return {
    cache: await CLIENTS['Keyv on Redis'](undefined, url),
    topic,
    async map(listener) {
      await topic('changes', listener);
      return (key, message) => {
        const json = JSON.stringify(message);
        return commands.pipeline().set(key, json).publish('changes', json).exec();
      };
    },
    async lock(name, run) {
      const lock = await redlock.lock(name, 10_000);
      await run();
      await lock.unlock();
    },
    async runOnce(key, due, run) {
      await sleep(Math.max(0, due - Date.now()));
      if (await commands.set(key, 1, 'EX', 60, 'NX')) run();
    },
  };
}
