/** Everything that an agent serves by HTTP: the API and the pages. */
import type { HttpBindings } from '@hono/node-server';
import { Hono, type Context } from 'hono';
import { HearsayError } from '../../core/index.ts';
import type { ApiEnv, Caller } from '../api/route.ts';
import { errorResponse, unknownRoute } from '../api/send-error.ts';
import { ClientLimits } from './client-limits.ts';
import type { HttpSettings } from './http-options.ts';
import { foreignHost, foreignOrigin } from './origin-guard.ts';
import { WebPages } from './web-pages.ts';

export interface HttpAppOptions {
  readonly api: Hono<ApiEnv>;
  /** Returns the current settings, because they can change at run time. */
  readonly settings: () => HttpSettings;
  readonly clients?: ClientLimits;
}

interface HttpEnv {
  readonly Bindings: HttpBindings;
}

export function httpApp(options: HttpAppOptions): Hono<HttpEnv> {
  const { api, settings, clients = new ClientLimits() } = options;
  const app = new Hono<HttpEnv>();
  app.onError((error) => errorResponse(error));
  app.notFound(({ req }) => unknownRoute(req));
  app.use(async ({ env }, next) => {
    if (clients.allowRequest(env.incoming.socket.remoteAddress ?? '')) return next();
    const error = new HearsayError('TOO_MANY_REQUESTS', 'too many requests: wait a second');
    const response = errorResponse(error);
    response.headers.set('retry-after', '1');
    return response;
  });
  const callApi = async ({ env, req }: Context<HttpEnv>): Promise<Response> => {
    const { hosts, mayImpair, tokens } = settings();
    const refusal =
      foreignOrigin(req.raw, hosts) ??
      (tokens.size === 0 ? foreignHost(req.raw, hosts) : undefined); // A website has no token.
    if (refusal !== undefined) return errorResponse(new HearsayError('NO_ACCESS', refusal));
    const authorization = req.header('authorization') ?? null;
    const role = tokens.roleOf(authorization);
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
