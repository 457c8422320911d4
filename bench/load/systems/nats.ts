/** NATS without JetStream through nats.js, with callbacks, which are its fastest form. */
import { connect as connectNats, type Msg } from '@nats-io/transport-node';
import { CALLED, heardBy, TOPICS } from '../works.ts';
import { PIPELINE_MESSAGES, type Client, type ClientOptions, type Message } from './client.ts';

export async function connect({ address, index }: ClientOptions): Promise<Client> {
  const connection = await connectNats({ servers: address! });

  async function subscribe(subject: string, listener: (received: Msg) => void): Promise<void> {
    connection.subscribe(subject, {
      callback(error, received) {
        if (error !== null) throw error;
        listener(received);
      },
    });
    await connection.flush();
  }

  function publish(subject: string, message: Message): Promise<void> | undefined {
    connection.publish(subject, JSON.stringify(message));
    return (message.number + 1) % PIPELINE_MESSAGES === 0 ? connection.flush() : undefined;
  }

  return {
    address: address!,
    async events({ receive }) {
      await subscribe('load', (received) => receive(received.json()));
      return (message) => publish('load', message);
    },
    async topics({ receive }) {
      const listener = (received: Msg): void => receive(received.json());
      await Promise.all(heardBy(index, TOPICS).map((topic) => subscribe(topic, listener)));
      return (message) => publish(TOPICS[message.number % TOPICS.length]!, message);
    },
    async calls({ receive }) {
      await subscribe(`echo.${index}`, (received) => {
        const call = received.json<Message>();
        receive(call);
        received.respond(JSON.stringify(call));
      });
      const options = { timeout: 60_000 };
      return async (message) =>
        (await connection.request(`echo.${CALLED}`, JSON.stringify(message), options)).json();
    },
  };
}
