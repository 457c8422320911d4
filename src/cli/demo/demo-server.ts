/**
 * Serves the dashboard of the demo. Requests go to any running agent, so each one can be killed.
 * `/v1/demo` shows and controls the nodes.
 */
import type { Hono } from 'hono';
import { request, type IncomingMessage } from 'node:http';
import { addAbortSignal, Readable } from 'node:stream';
import { z } from 'zod';
import { httpApp } from '../../agent/http/http-app.ts';
import { httpSettings } from '../../agent/http/http-options.ts';
import { HttpServer } from '../../agent/http/http-server.ts';
import { fields } from '../../agent/api/fields.ts';
import { loadHono } from '../../agent/api/load-http.ts';
import { parseBody } from '../../agent/api/request-body.ts';
import type { ApiEnv } from '../../agent/api/route.ts';
import { errorResponse } from '../../agent/api/send-error.ts';
import type { Access } from '../../agent/client/messages.ts';
import { HearsayError } from '../../core/index.ts';
import type { DemoNode } from './demo-cluster.ts';
import type { DemoControls } from './demo-controls.ts';
import { connectTo } from '../../live/disk/local-socket.ts';

/** Listens on loopback only. Prefers the same port each time, so that it can be forwarded. */
export async function openDemoServer(
  controls: DemoControls,
  token: string,
  wanted?: number,
): Promise<HttpServer> {
  const httpTokens = [`admin:${token}`];
  const open = async (port: number): Promise<HttpServer> => {
    const settings = httpSettings({ http: String(port), httpTokens, allowImpairments: true })!;
    return HttpServer.open(
      settings,
      httpApp({ api: demoApi(controls), settings: () => settings }).fetch,
    );
  };
  return wanted === undefined ? open(PORT).catch(async () => open(0)) : open(wanted);
}

function demoApi(controls: DemoControls): Hono<ApiEnv> {
  const api = new (loadHono().Hono)<ApiEnv>();
  api.onError((error) => errorResponse(error));
  api.use(async ({ env }, next) => {
    if (env.caller.role === 'admin') return next();
    return errorResponse(new HearsayError('NO_ACCESS', 'open the link that the demo printed'), 401);
  });
  api.get('/v1/access', (context) => {
    const access: Access & { isDemo: true } = { role: 'admin', mayImpair: true, isDemo: true };
    return context.json(access);
  });
  api.get('/v1/demo', (context) => context.json(controls.state));
  api.post('/v1/demo', async (context) => {
    const body = Buffer.from(await context.req.arrayBuffer());
    const { node, action } = parseBody(context, body, requestBody) as DemoRequest;
    await controls.run(action, node);
    return context.json(controls.state);
  });
  let viewed: DemoNode | undefined;
  api.all('*', async ({ req }) => {
    for (;;) {
      // Stays with one agent, because each has its own view.
      if (viewed?.state !== 'up') viewed = await controls.findRunning();
      const socketPath = viewed?.process?.client.path;
      if (socketPath === undefined) throw new HearsayError('NO_AGENT', 'all nodes are stopped');
      const response = await forward(req.raw, socketPath);
      if (response !== undefined) return response;
      viewed = undefined;
    }
  });
  return api;
}

const requestBody = fields({
  action: z.enum(['kill', 'restart', 'partition', 'heal']),
  node: z.string().optional(),
});
type DemoRequest = z.output<typeof requestBody>;

/** Returns undefined if the agent was killed before it answered, and another one can be asked. */
async function forward({ body, headers, method, signal, url }: Request, socketPath: string) {
  const path = url.slice(new URL(url).origin.length);
  const createConnection = () => connectTo(socketPath);
  const options = { createConnection, path, method, headers: Object.fromEntries(headers) };
  const response = await new Promise<IncomingMessage | undefined>((resolve, reject) => {
    const call = request(options, resolve);
    call.on('error', (cause) => {
      if (body === null) resolve(undefined);
      else reject(new HearsayError('NO_AGENT', 'this node has just stopped', { cause }));
    });
    if (body === null) call.end();
    else Readable.fromWeb(body as never).pipe(call);
  });
  if (response === undefined) return undefined;
  addAbortSignal(signal, response); // Ends a stream when the browser disconnects.
  return new Response(Readable.toWeb(Readable.from(untilBroken(response))) as ReadableStream, {
    status: response.statusCode ?? 502,
    headers: { 'content-type': response.headers['content-type'] ?? 'application/json' },
  });
}

/** Ends the response normally if the agent is killed, so that a browser reports no error. */
async function* untilBroken(response: IncomingMessage): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of response) yield chunk as Uint8Array;
  } catch {
    // The process was killed.
  }
}

/** Leaves 7980 to the playground, because the links to its lessons contain that port. */
const PORT = 7981;
