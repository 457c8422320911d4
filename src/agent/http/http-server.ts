import type { Server } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import { isIPv6, type AddressInfo } from 'node:net';
import { RateLimit, UsageError } from '../../core/index.ts';
import { reachableIp } from '../../live/net/interface-address.ts';
import { checkedSecureContext } from '../../live/net/secure-context.ts';
import { loadHttp, requestListener, type FetchCallback } from '../api/load-http.ts';
import { SMALL_BYTES } from '../transfers/memory-budget.ts';
import { listenError } from '../options/listen-address.ts';
import { Connections } from './connections.ts';
import type { ServerSettings } from './http-options.ts';
import { CertificateChain } from '../../live/net/certificate-chain.ts';

/** Listens for HTTP or HTTPS requests at an IP address. */
export class HttpServer {
  readonly url: string;
  /** End of its certificate or of an issuer, in ms since 1970. Undefined without TLS. */
  expiresMs: number | undefined;
  readonly #server: Server;

  /** @throws HearsayError PORT_IN_USE, ADDRESS_UNAVAILABLE, or BAD_OPTION for the certificate */
  static async open(
    settings: ServerSettings,
    fetch: FetchCallback,
    connections = new Connections(),
  ): Promise<HttpServer> {
    const { host, port } = settings;
    const server = createServer(settings, fetch);
    server.on('connection', (socket) => connections.add(socket));
    server.prependListener('request', (_, response) => connections.count(response));
    limitDraining(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', (error) => reject(listenError('http', error, settings)));
      server.listen({ host, port, exclusive: true, backlog: BACKLOG }, resolve);
    });
    // Concerns single connections, for example without a free file descriptor.
    server.on('error', () => {});
    return new HttpServer(server, settings);
  }

  private constructor(server: Server, { host, hosts, tls }: ServerSettings) {
    const ip = reachableIp(host);
    const name = hosts[0] ?? (isIPv6(ip) ? `[${ip}]` : ip);
    const { port } = server.address() as AddressInfo;
    this.url = `${tls === undefined ? 'http' : 'https'}://${name}:${port}`;
    this.#server = server;
    this.expiresMs = tls && new CertificateChain(tls.cert).expiresMs;
  }

  /** Uses a checked certificate for new connections. */
  renewCertificate({ tls }: ServerSettings): void {
    if (tls === undefined || !('setSecureContext' in this.#server)) return;
    (this.#server as TlsServer).setSecureContext(tls);
    this.expiresMs = new CertificateChain(tls.cert).expiresMs;
  }

  /** Resolves after the current responses. */
  async close(): Promise<void> {
    await closeServer(this.#server);
  }
}

/** Resolves after the current responses. Cuts the connections that take too long. */
export async function closeServer(server: Server): Promise<void> {
  await new Promise<void>((resolve) => {
    server.close(() => resolve());
    server.closeIdleConnections();
    setTimeout(() => server.closeAllConnections(), GRACE_MS).unref();
  });
}

/**
 * The server reads the rest of a refused body, because many clients would otherwise miss the
 * refusal. A flood of those would take all its time, so then it closes their connections.
 */
function limitDraining(server: Server): void {
  const budget = new RateLimit(DRAINED_BYTES_MAX);
  server.on('request', (request, response) => {
    if (request.method === 'GET') return;
    response.once('finish', () => {
      const bytes = Number(request.headers['content-length'] ?? DRAINED_BYTES_MAX / 8);
      if (!request.complete && !budget.allow(performance.now(), bytes)) request.destroy();
    });
  });
}

/** @throws UsageError BAD_OPTION */
function createServer(settings: ServerSettings, fetch: FetchCallback): Server {
  const { tls } = settings;
  const listener = requestListener(fetch);
  if (tls === undefined) return loadHttp().createServer(LIMITS, listener);
  checkCertificate(settings);
  return process.getBuiltinModule('node:https').createServer({ ...LIMITS, ...tls }, listener);
}

/** @throws UsageError BAD_OPTION if the certificate is damaged or has another key */
export function checkCertificate({ tls }: ServerSettings): void {
  if (tls === undefined) return;
  try {
    checkedSecureContext(tls);
  } catch (error) {
    const text = `httpCert: cannot use this certificate and key: ${(error as Error).message}`;
    throw new UsageError('BAD_OPTION', text, { cause: error });
  }
}

/** Bounds the time and memory of clients that send or read slowly. */
const LIMITS = {
  highWaterMark: SMALL_BYTES,
  headersTimeout: 10_000,
  requestTimeout: 60_000,
  connectionsCheckingInterval: 5000,
};
/** A connection beyond it would have to wait a second or more for its next attempt. */
const BACKLOG = 4096;
/** In a second. */
const DRAINED_BYTES_MAX = 64 * 2 ** 20;
/** Time for responses to finish. */
const GRACE_MS = 500;
