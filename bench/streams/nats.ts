/** NATS without JetStream: a request, then items and an empty end marker to its reply inbox. */
import { connect, createInbox, type Msg } from '@nats-io/transport-node';
import { tokensOf, type Client, type Prompt } from './tokens.ts';

export const client: Client = {
  async produce({ address }) {
    const connection = await connect({ servers: address! });
    connection.subscribe('write', {
      queue: 'writers',
      callback(error, request) {
        if (error !== null) throw error;
        void write(request);
      },
    });
    await connection.flush();
    return address!;
  },

  async connect({ address }) {
    const connection = await connect({ servers: address! });
    return async (prompt, receive) => {
      const reply = createInbox();
      // Callbacks are the fastest form of a subscription.
      const inbox = connection.subscribe(reply, {
        callback(error, item) {
          if (error !== null) throw error;
          if (item.data.length > 0) receive(item.json());
          else inbox.unsubscribe();
        },
      });
      connection.publish('write', JSON.stringify(prompt), { reply });
      await inbox.closed;
    };
  },
};

/** Never waits for `flush`, which would slow a burst down. */
async function write(request: Msg): Promise<void> {
  for (const next of tokensOf(request.json<Prompt>()))
    request.respond(JSON.stringify(next instanceof Promise ? await next : next));
  request.respond();
}
