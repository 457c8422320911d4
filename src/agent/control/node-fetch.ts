import type { IncomingMessage, RequestOptions } from 'node:http';
import { Readable, type Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import type { FetchLike, FetchResponse } from '../client/fetch.ts';
import { connectTo } from '../../live/disk/local-socket.ts';

/** Returns a `fetch` for URLs that start with the path of a control socket. */
export function socketFetch(socketPath: string): FetchLike {
  return streamFetch(socketPath, () => connectTo(socketPath));
}

/** Returns a `fetch` for URLs that start with `base`. Each request gets a stream from `connect`. */
export function streamFetch(base: string, connect: () => Duplex): FetchLike {
  return fetchFrom((url) => ({
    agent: undefined,
    createConnection: connect,
    path: url.slice(base.length),
  }));
}

/**
 * Returns a `fetch` that trusts a further authority.
 *
 * @param ca its certificate as PEM text. Default: those of the system.
 */
export function tlsFetch(ca: string | undefined): FetchLike {
  return fetchFrom((url) => ({ ...urlToHttpOptions(new URL(url)), ...(ca && { ca }) }));
}

function fetchFrom(targetOf: (url: string) => RequestOptions): FetchLike {
  return async (url, { body, ...options }) =>
    new Promise((resolve, reject) => {
      const target = { agent: false, ...targetOf(url), ...options };
      const { request } =
        target.protocol === 'https:'
          ? process.getBuiltinModule('node:https')
          : process.getBuiltinModule('node:http');
      const call = request(target, (response) => resolve(fetchResponse(response)));
      call.on('error', reject);
      call.end(body instanceof ArrayBuffer ? new Uint8Array(body) : body);
    });
}

function fetchResponse(response: IncomingMessage): FetchResponse {
  return {
    status: response.statusCode ?? 0,
    headers: { get: (name) => response.headersDistinct[name]?.join(', ') ?? null },
    body: { getReader: () => Readable.toWeb(response).getReader() },
    text: async () => (await bodyOf(response)).toString(),
    arrayBuffer: async () => new Uint8Array(await bodyOf(response)).buffer,
  };
}

async function bodyOf(response: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
