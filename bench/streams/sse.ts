/** Server-sent events over `node:http`, with one kept-alive connection for each stream. */
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { createParser } from 'eventsource-parser';
import { tokensOf, type Client, type Prompt, type Token } from './tokens.ts';

export const client: Client = {
  async produce() {
    // Without a timeout, the connections stay open while the other systems take their turns.
    const server = createServer({ keepAliveTimeout: 0 }, (body, out) => void write(body, out));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  },

  async connect({ address }) {
    const agent = new Agent({ keepAlive: true });
    return async (prompt, receive) => {
      const call = request(`http://${address}/write`, { method: 'POST', agent });
      call.end(JSON.stringify(prompt));
      const [response] = (await once(call, 'response')) as [IncomingMessage];
      const parser = createParser({ onEvent: ({ data }) => receive(JSON.parse(data) as Token) });
      await finished(response.setEncoding('utf8').on('data', (text: string) => parser.feed(text)));
    };
  },
};

async function write(body: IncomingMessage, response: ServerResponse): Promise<void> {
  const prompt = (await json(body)) as Prompt;
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-cache' });
  for (const next of tokensOf(prompt)) {
    const token = next instanceof Promise ? await next : next;
    if (!response.write(`data: ${JSON.stringify(token)}\n\n`)) await once(response, 'drain');
  }
  response.end();
}
