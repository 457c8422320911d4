/** Keeps room for new connections, so that no client can lock out a renewal or a health check. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

export class Connections {
  readonly #countMax: number;
  /** Those that may be closed, least recently used first. Strangers have shown no token. */
  readonly #strangers = new Set<string>();
  readonly #idle = new Set<string>();
  /** By the client's address, which TLS shares with the socket below it. */
  readonly #all = new Map<string, { readonly socket: Socket; openRequests: number }>();
  #openRequests = 0;

  constructor(countMax = CONNECTIONS_MAX) {
    this.#countMax = countMax;
  }

  get requestsMax(): number {
    return Math.floor(this.#countMax * BUSY_SHARE);
  }

  add(socket: Socket): void {
    const key = keyOf(socket);
    if (this.#all.size >= this.#countMax) {
      const larger = this.#strangers.size >= this.#idle.size ? this.#strangers : this.#idle;
      const oldest = larger.values().next().value!;
      this.#all.get(oldest)!.socket.destroy();
      this.#remove(oldest);
    }
    this.#all.set(key, { socket, openRequests: 0 });
    this.#strangers.add(key);
    socket.once('close', () => this.#all.get(key)?.socket === socket && this.#remove(key));
  }

  /** Keeps a connection until its response ends. Returns false if too many requests are open. */
  keep(response: ServerResponse): boolean {
    const key = keyOf(response.req.socket);
    const connection = this.#all.get(key);
    if (connection === undefined) return true;
    this.#strangers.delete(key);
    this.#idle.delete(key);
    if (this.#openRequests >= this.requestsMax) {
      if (connection.openRequests === 0) this.#idle.add(key);
      return false;
    }
    this.#openRequests++;
    connection.openRequests++;
    response.once('close', () => {
      if (this.#all.get(key) !== connection) return;
      this.#openRequests--;
      if (--connection.openRequests === 0) this.#idle.add(key);
    });
    return true;
  }

  /** A pipelined response gets no event `close`, so its connection ends it. */
  #remove(key: string): void {
    this.#openRequests -= this.#all.get(key)!.openRequests;
    for (const table of [this.#all, this.#strangers, this.#idle]) table.delete(key);
  }
}

function keyOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

const CONNECTIONS_MAX = 2048;
/** Holds all streams, locks and calls at their limits. */
const BUSY_SHARE = 3 / 4;
