/** Everything that an agent serves by HTTP: the API and the pages. */
import { isIP } from 'node:net';
import type { HttpBindings } from '@hono/node-server';
import type { Context, Hono } from 'hono';
import { HearsayError, parseHostPort } from '../../core/index.ts';
import { loadHono } from '../api/load-http.ts';
import type { ApiEnv, Caller, TokenRole } from '../api/route.ts';
import { errorResponse, unknownRoute } from '../api/send-error.ts';
import { ClientLimits } from './client-limits.ts';
import { BUSY_MAX } from './connections.ts';
import type { HttpSettings } from './http-options.ts';
import { WebPages } from './web-pages.ts';

export interface HttpAppOptions {
  readonly api: Hono<ApiEnv>;
  /** Returns the current settings, because they can change at run time. */
  readonly settings: () => HttpSettings;
  readonly clients?: ClientLimits;
  readonly isVital?: (method: string, path: string) => boolean;
}

interface HttpEnv {
  readonly Bindings: HttpBindings;
  /** Undefined if the token is not valid. */
  readonly Variables: { readonly role: TokenRole | undefined };
}

export function httpApp(options: HttpAppOptions): Hono<HttpEnv> {
  const { api, isVital, settings, clients = new ClientLimits() } = options;
  const app = new (loadHono().Hono)<HttpEnv>();
  app.onError((error) => errorResponse(error));
  app.notFound(({ req }) => unknownRoute(req));
  app.use(async (context, next) => {
    const { env, req } = context;
    const authorization = req.header('authorization') ?? null;
    const role = settings().tokens.roleOf(authorization);
    context.set('role', role);
    if (role !== undefined && isVital?.(req.method, req.path) === true) return next();
    const isKnown = role !== undefined && role !== 'none';
    // All programs of a machine have its address, and a loop of reads must not stop their writes.
    const kind = isKnown
      ? `${req.method === 'GET'} ${settings().tokens.indexOf(authorization)}`
      : '';
    if (!clients.allowRequest(`${env.incoming.socket.remoteAddress} ${kind}`))
      throw new HearsayError('TOO_MANY_REQUESTS', 'too many requests: wait a second');
    if (!isKnown || clients.connections.keep(env.outgoing)) return next();
    const text = `${BUSY_MAX} requests are already open: try again`;
    throw new HearsayError('TOO_MANY_REQUESTS', text);
  });
  const callApi = async (context: Context<HttpEnv>): Promise<Response> => {
    const [{ env, req }, role] = [context, context.get('role')];
    const { hosts, mayImpair, tokens } = settings();
    const refusal =
      foreignOrigin(req.raw, hosts) ??
      (tokens.size === 0 ? foreignHost(req.raw, hosts) : undefined); // A website has no token.
    if (refusal !== undefined) return errorResponse(new HearsayError('NO_ACCESS', refusal));
    const authorization = req.header('authorization') ?? null;
    if (role === undefined) {
      return errorResponse(new HearsayError('NO_ACCESS', 'this token is not valid'), 401);
    }
    const isRevoked = (): boolean => settings().tokens.roleOf(authorization) !== role;
    const caller: Caller = { role, isLocal: false, mayImpair, isRevoked, streams: clients };
    return api.fetch(req.raw, { ...env, caller });
  };
  app.all('/v1/*', callApi).all('/metrics', callApi);
  app.all('/:version{v[0-9]+}/*', ({ req }) => unknownRoute(req));
  servePages(app);
  return app;
}

function servePages(app: Hono<HttpEnv>): void {
  const [dashboard, playground] = [new WebPages('dashboard'), new WebPages('playground')];
  app.get('/playground', (context) => context.redirect('/playground/', 308));
  app.get('/playground/*', async ({ req }) =>
    playground.respond(req.raw, req.path.slice('/playground/'.length)),
  );
  app.get('/*', async ({ req }) => dashboard.respond(req.raw, req.path.slice(1)));
}

// Refuses requests of other websites, also those with a name that leads to this machine.

/**
 * Returns why the `Host` of a request is refused; undefined if it is allowed.
 *
 * A website can point its own name to a local address (DNS rebinding). An IP address is no such
 * name.
 *
 * @param names further host names of this agent, for example of a proxy
 */
function foreignHost({ headers }: Request, names: readonly string[]): string | undefined {
  const host = headers.get('host') ?? '';
  const name = hostName(host);
  if (name === 'localhost' || isIP(name) !== 0 || names.includes(name)) return undefined;
  return `the host "${host}" is not allowed: use the IP address, or add the name to --http-host`;
}

/** The same for the website that has sent a request through a browser. */
function foreignOrigin({ headers }: Request, names: readonly string[]): string | undefined {
  const host = headers.get('host') ?? '';
  const origin = headers.get('origin');
  const from = origin?.replace(/^https?:\/\//, '') ?? '';
  const isOwn = origin !== null && (from === host || names.includes(hostName(from)));
  const site = headers.get('sec-fetch-site') ?? 'none';
  if (isOwn || (origin === null && ['same-origin', 'none'].includes(site))) return undefined;
  return 'requests from other websites are not allowed';
}

/** Returns the host in lower case, without port and brackets. */
function hostName(host: string): string {
  return parseHostPort(host, 0)?.host.toLowerCase() ?? '';
}
