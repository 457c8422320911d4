/** A server with invented members, to test pages with large clusters. */
import { serve } from '@hono/node-server';
import { Hono } from 'hono';
import { streamSSE } from 'hono/streaming';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { ListedMember } from '../../src/entries/client.ts';

export class LargeCluster {
  readonly members: ListedMember[];
  /** Sends an event to an open page, and ends its stream. */
  readonly #streams = new Map<(event: object) => void, () => void>();
  readonly #server: ReturnType<typeof serve>;

  /** @param agent address of a real agent, which gives the pages and its own state */
  constructor(size: number, agent: string) {
    this.members = Array.from({ length: size }, (_, i) => inventedMember(i));
    const app = new Hono();
    const info = async () => {
      const own = (await (await fetch(`${agent}/v1/info`)).json()) as object;
      return { ...own, name: 'node-0', members: size };
    };
    app.get('/v1/info', async (context) => context.json(await info()));
    app.get('/v1/members', (context) => context.json(this.members));
    app.get('/v1/events', (context) =>
      streamSSE(context, async (stream) => {
        const send = (event: object): void =>
          void stream.writeSSE({ id: '1', data: JSON.stringify(event) });
        if (context.req.header('last-event-id') === undefined)
          send({ type: 'snapshot', info: await info(), members: this.members, missed: 0 });
        const ended = new Promise<void>((end) => {
          stream.onAbort(end);
          this.#streams.set(send, end);
        });
        await ended;
        this.#streams.delete(send);
      }),
    );
    const headers = { 'accept-encoding': 'identity' }; // `fetch` would decompress the files.
    app.get('*', async ({ req }) => fetch(`${agent}${req.path}`, { headers }));
    this.#server = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 });
  }

  /** Resolves to the address of the pages. */
  async url(): Promise<string> {
    if (!this.#server.listening) await once(this.#server, 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Changes the status of a member, and reports it to the open pages. */
  change(index: number, status: 'alive' | 'left'): void {
    const member = { ...this.members[index]!, status };
    this.members[index] = member;
    const type = status === 'left' ? 'member-left' : 'member-joined';
    for (const send of this.#streams.keys()) send({ type, member });
  }

  /** Ends the streams of all open pages. They resume without a new event. */
  disconnect(): void {
    for (const end of this.#streams.values()) end();
  }

  close(): void {
    this.#server.close();
    if ('closeAllConnections' in this.#server) this.#server.closeAllConnections();
  }
}

function inventedMember(i: number): ListedMember {
  return {
    name: `node-${i}`,
    address: `10.0.${i >> 8}.${i & 255}:7946`,
    nodeId: i.toString(16).padStart(16, '0'),
    status: 'alive',
    tags: { zone: `z${i % 3}`, role: i % 10 === 0 ? 'db' : 'web' },
    streams: 'yes',
    start: 1_700_000_000_000,
    counter: 1,
    rttMs: 0.2 * 1.01 ** (i % 500),
    since: 1_700_000_000_000 + i,
  };
}
