/** Redis through ioredis: one connection with auto-pipelining, and one for subscriptions. */
import { Redis } from 'ioredis';
import { CALLED, heardBy, KEYS, TOPICS } from '../works.ts';
import { PIPELINE_MESSAGES, type Client, type ClientOptions, type Message } from './client.ts';

export async function connect({ address, index, work }: ClientOptions): Promise<Client> {
  const commands = new Redis(`redis://${address}`, { enableAutoPipelining: true });
  const subscriber = new Redis(`redis://${address}`);

  /** A process subscribes only once. */
  async function subscribe(
    channels: string[],
    listener: (message: Message) => void,
  ): Promise<void> {
    subscriber.on('message', (_, json) => listener(JSON.parse(json) as Message));
    await subscriber.subscribe(...channels);
  }

  function publish(json: string, number: number, channel = 'load'): Promise<unknown> | undefined {
    const published = commands.publish(channel, json);
    return (number + 1) % PIPELINE_MESSAGES === 0 ? published : undefined;
  }

  return {
    address: address!,
    async events({ receive }) {
      await subscribe(['load'], receive);
      return (message) => publish(JSON.stringify(message), message.number);
    },
    async topics({ receive }) {
      await subscribe(heardBy(index, TOPICS), receive);
      return (message) =>
        publish(JSON.stringify(message), message.number, TOPICS[message.number % TOPICS.length]);
    },
    async calls({ receive }) {
      const open = new Map<number, (reply: Message) => void>();
      const reply = (call: Message): void => {
        receive(call);
        void commands.publish(`inbox/${call.from}`, JSON.stringify(call));
      };
      const settle = (reply: Message): void => {
        open.get(reply.number)!(reply);
        open.delete(reply.number);
      };
      await subscribe([`inbox/${index}`], index === CALLED ? reply : settle);
      return (message) =>
        new Promise((resolve) => {
          open.set(message.number, resolve);
          void commands.publish(`inbox/${CALLED}`, JSON.stringify(message));
        });
    },
    async writes({ receive }) {
      await subscribe(['load'], receive);
      return (message) => {
        const json = JSON.stringify(message);
        void commands.set(`key/${message.number % KEYS}`, json);
        if (work.awaits === 'each') return commands.publish('load', json);
        return publish(json, message.number);
      };
    },
    async socketAdapter() {
      const { createAdapter } = await import('@socket.io/redis-adapter');
      return createAdapter(commands, subscriber);
    },
  };
}
