/**
 * Lock for a folder, so that only one process uses it. A socket in the folder accepts
 * connections exactly as long as its process runs. Process IDs are wrong across containers, and
 * Node.js has no file locks.
 *
 * 1. Each process listens on a socket with a random name in the folder. 2. Then it connects to all
 * other sockets there. If one accepts, the folder is in use. 3. If a socket refuses, its process
 * has ended, or will connect to this one later. So it is deleted.
 *
 * Of two processes, the one that listens last finds the other. Both may give up, so they try again
 * after a random time. This does not protect a network folder that several machines use.
 */
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { isListening, listenAt, removeSocket } from './local-socket.ts';

export class LockSocket {
  readonly #server: Server;
  #remove: (() => void) | undefined;

  /** Resolves to undefined if another process has the folder. Rejects with system errors. */
  static async acquire(folder: string): Promise<LockSocket | undefined> {
    for (let tries = 0; tries < ATTEMPTS_MAX; tries++) {
      if (tries > 0) await wait(WAIT_MS * (1 + Math.random()) * tries);
      const name = `lock-${Math.floor(Math.random() * 2 ** 32)
        .toString(16)
        .padStart(8, '0')}`;
      const lock = new LockSocket();
      await lock.#listen(join(folder, name));
      let isAlone = false;
      try {
        isAlone = !(await isUsedByOthers(folder, name)) && fs.existsSync(join(folder, name));
      } finally {
        if (!isAlone) await lock.release();
      }
      if (isAlone) return lock;
    }
    return undefined;
  }

  private constructor() {
    this.#server = createServer((socket) => socket.destroy()).unref();
  }

  /** Closes and deletes the socket. */
  async release(): Promise<void> {
    this.#remove?.();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  async #listen(path: string): Promise<void> {
    this.#remove = listenAt(this.#server, path);
    await once(this.#server, 'listening');
    this.#server.on('error', () => {}); // Later errors concern single connections.
  }
}

export function lockNamesIn(folder: string): string[] {
  return fs.readdirSync(folder).filter((name) => LOCK_NAME.test(name));
}

/** Also deletes the sockets of ended processes. */
async function isUsedByOthers(folder: string, own: string): Promise<boolean> {
  const others = lockNamesIn(folder).filter((name) => name !== own);
  const isRunning = await Promise.all(
    others.map(async (name) => {
      const isRunning = await isListening(join(folder, name));
      if (!isRunning) removeSocket(join(folder, name));
      return isRunning;
    }),
  );
  return isRunning.includes(true);
}

const LOCK_NAME = /^lock-[0-9a-f]{8}$/;
const ATTEMPTS_MAX = 3;
/** Longer than a process needs to check all sockets. */
const WAIT_MS = 50;
