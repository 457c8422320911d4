import type { RequestListener, Server } from 'node:http';
import type { Hono } from 'hono';
import type { Logger } from '../../cluster/events/logger.ts';
import { describeError } from '../../core/logger.ts';
import { loadHttp, requestListener } from '../api/load-http.ts';
import type { ApiEnv, Caller } from '../api/route.ts';

/** The file mode of the control socket is its protection, so each caller may do everything. */
const CALLER: Caller = { role: 'admin', isLocal: true, mayImpair: true };

/** Returns a server for the control socket. It only creates the API for its first request. */
export function controlServer(
  createApi: () => Hono<ApiEnv> | Promise<Hono<ApiEnv>>,
  logger: Logger,
): Server {
  let listener: RequestListener | undefined;
  const serve = async (...[request, response]: Parameters<RequestListener>): Promise<void> => {
    try {
      listener ??= listenerOf(await createApi());
    } catch (error) {
      logger.error(`cannot load the control API: ${describeError(error)}`);
      return void response.destroy();
    }
    listener(request, response);
  };
  return loadHttp().createServer((request, response) => void serve(request, response));
}

function listenerOf(api: Hono<ApiEnv>): RequestListener {
  return requestListener((request, env) => api.fetch(request, { ...env, caller: CALLER }));
}
