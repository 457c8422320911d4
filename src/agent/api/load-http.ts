/**
 * Evaluates Hono on first use. Together with the Fetch API of Node.js, it's a large part of an
 * agent's startup, and many agents never get a request. The bundles contain its code.
 */
import { createRequire } from 'node:module';
import type * as NodeServer from '@hono/node-server';
import type * as Core from 'hono';
import type * as BodyLimit from 'hono/body-limit';

const require = createRequire(import.meta.url);

export function loadHono() {
  const { Hono } = require('hono') as typeof Core;
  const { bodyLimit } = require('hono/body-limit') as typeof BodyLimit;
  const { createAdaptorServer, getRequestListener } =
    require('@hono/node-server') as typeof NodeServer;
  return { Hono, bodyLimit, createAdaptorServer, getRequestListener };
}

/** Returns `node:http`. From Node.js 22 on, importing it would also load the Fetch API and TLS. */
export function loadHttp() {
  return process.getBuiltinModule('node:http');
}
