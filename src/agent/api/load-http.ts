/**
 * Evaluates Hono on first use. Together with the Fetch API of Node.js, it's a large part of an
 * agent's startup, and many agents never get a request. The bundles contain its code.
 */
import type { RequestListener } from 'node:http';
import { createRequire } from 'node:module';
import type * as NodeServer from '@hono/node-server';
import type * as Core from 'hono';

const require = createRequire(import.meta.url);

export function loadHono(): typeof Core {
  return require('hono') as typeof Core;
}

export type FetchCallback = (request: Request, env: object) => Response | Promise<Response>;

/** Adapts a Hono app's `fetch` to a Node.js server. */
export function requestListener(fetch: FetchCallback): RequestListener {
  const listener = (require('@hono/node-server') as typeof NodeServer).getRequestListener(fetch);
  return (request, response) => {
    // `%2e` means `.` (RFC 3986). The adapter would refuse it as a segment without saying why.
    request.url &&= request.url.replaceAll(/%2e/gi, '.');
    void listener(request, response);
  };
}

/** Returns `node:http`. Importing it would also load the Fetch API and TLS. */
export function loadHttp() {
  return process.getBuiltinModule('node:http');
}
