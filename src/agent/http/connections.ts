/** Keeps room for new connections, so that no client can lock out a renewal or a health check. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

export class Connections {
  /** By the client's address, which TLS shares with the socket below it. */
  readonly #all = new Map<string, { readonly socket: Socket; openRequests: number }>();
  /** Each is in one of these, least recently used first. Strangers have shown no token. */
  readonly #strangers = new Set<string>();
  readonly #idle = new Set<string>();
  readonly #busy = new Set<string>();

  add(socket: Socket): void {
    const key = keyOf(socket);
    if (this.#all.size >= CONNECTIONS_MAX) {
      const larger = this.#strangers.size >= this.#idle.size ? this.#strangers : this.#idle;
      this.#close(larger.values().next().value!);
    }
    this.#all.set(key, { socket, openRequests: 0 });
    this.#move(key, this.#strangers);
    socket.once('close', () => this.#all.get(key)?.socket === socket && this.#close(key));
  }

  /** Call it first for each request. */
  count(response: ServerResponse): void {
    const key = keyOf(response.req.socket);
    const connection = this.#all.get(key);
    if (connection === undefined) return;
    if (++connection.openRequests > PIPELINED_MAX) return this.#close(key);
    response.once('close', () => {
      if (--connection.openRequests === 0 && this.#busy.has(key)) this.#move(key, this.#idle);
    });
  }

  /** Keeps a connection until its responses end. Returns false if too many are kept. */
  keep(response: ServerResponse): boolean {
    const key = keyOf(response.req.socket);
    if (!this.#all.has(key) || this.#busy.has(key)) return true;
    const hasRoom = this.#busy.size < BUSY_MAX;
    this.#move(key, hasRoom ? this.#busy : this.#idle);
    return hasRoom;
  }

  #move(key: string, to: Set<string> | undefined): void {
    for (const set of [this.#strangers, this.#idle, this.#busy]) set.delete(key);
    to?.add(key);
  }

  #close(key: string): void {
    this.#all.get(key)!.socket.destroy();
    this.#all.delete(key);
    this.#move(key, undefined);
  }
}

function keyOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

const CONNECTIONS_MAX = 2048;
/** Holds all streams, locks and calls at their limits. */
export const BUSY_MAX = 1536;
/** Requests behind a stream would pile up for good. */
const PIPELINED_MAX = 128;
