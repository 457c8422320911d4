import type { ServerResponse } from 'node:http';
import { BoundedMap } from '../../core/limits/bounded-map.ts';
import { RateLimit } from '../../core/limits/rate-limit.ts';
import { Connections } from './connections.ts';

export interface ClientLimitOptions {
  /** Requests of one client in a second. */
  readonly requestsMax?: number;
  /** Open streams of all clients. */
  readonly streamsMax?: number;
  /**
   * Closes the stream of a client that does not read, after one to two times this value. It is
   * longer than the interval of the heartbeats.
   */
  readonly stallMs?: number;
}

/** Limits what clients can use: connections, requests and open streams. */
export class ClientLimits {
  readonly connections = new Connections();
  readonly #options: Required<ClientLimitOptions>;
  readonly #requests = new BoundedMap<string, RateLimit>(CLIENTS_MAX);
  /** Open streams, each with the check of its token. */
  readonly #streams = new Map<ServerResponse, () => boolean>();

  constructor(options: ClientLimitOptions = {}) {
    this.#options = { requestsMax: 500, streamsMax: 512, stallMs: 30_000, ...options };
  }

  /** Counts a request. Returns false if this client sends too many. */
  allowRequest(client: string): boolean {
    const known = this.#requests.get(client) ?? new RateLimit(this.#options.requestsMax);
    this.#requests.set(client, known);
    return known.allow(performance.now());
  }

  /**
   * Counts a stream until it is closed. Returns false if there are too many, but never for the
   * answer to a POST: its query, rotation or lock has begun, and these have limits of their own.
   */
  allowStream(response: ServerResponse, isRevoked = () => false): boolean {
    const { stallMs, streamsMax } = this.#options;
    if (this.#streams.size >= streamsMax && response.req.method !== 'POST') return false;
    this.track(response, isRevoked);
    response.setTimeout(stallMs, () => response.destroy());
    return true;
  }

  /** Counts a response that takes long, and cuts it if its token is revoked. */
  track(response: ServerResponse, isRevoked = () => false): void {
    this.#streams.set(response, isRevoked);
    response.once('close', () => this.#streams.delete(response));
  }

  /** Cuts the streams of revoked tokens, and drops their unsent events. */
  closeRevokedStreams(): void {
    for (const [response, isRevoked] of this.#streams) if (isRevoked()) response.destroy();
  }
}

/** Number of clients with a counter. */
const CLIENTS_MAX = 4096;
