/**
 * Lock for a folder, so that only one process uses it. A Unix socket in the folder accepts
 * connections exactly as long as its process runs. Process IDs are wrong across containers, and
 * Node.js has no file locks.
 *
 * 1. Each process listens on a socket with a random name in the folder. 2. Then it connects to all
 * other sockets there. If one accepts, the folder is in use. 3. If a socket refuses, its process
 * has ended, or will connect to this one later. So it is deleted.
 *
 * Of two processes, the one that listens last finds the other. Both may give up, so they try again
 * after a random time. This does not protect a network folder that several machines use, and does
 * not work on Windows.
 */
import fs from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';

/** Size of `sun_path` without the final zero: 108 bytes on Linux, 104 on macOS and the BSDs. */
export const SOCKET_PATH_BYTES_MAX = process.platform === 'linux' ? 107 : 103;

export const LOCK_NAME_BYTES = '/lock-00000000'.length;

export class LockSocket {
  readonly #server: Server;

  /** Resolves to undefined if another process has the folder. Rejects with system errors. */
  static async acquire(folder: string): Promise<LockSocket | undefined> {
    for (let tries = 0; tries < ATTEMPTS_MAX; tries++) {
      if (tries > 0) await wait(WAIT_MS * (1 + Math.random()) * tries);
      const name = `lock-${Math.floor(Math.random() * 2 ** 32)
        .toString(16)
        .padStart(8, '0')}`;
      const lock = new LockSocket();
      await lock.#listen(join(folder, name));
      if (!(await isUsedByOthers(folder, name)) && fs.existsSync(join(folder, name))) return lock;
      await lock.release();
    }
    return undefined;
  }

  private constructor() {
    this.#server = createServer((socket) => socket.destroy()).unref();
  }

  /** Closes and deletes the socket. */
  async release(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  async #listen(path: string): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen({ path, exclusive: true }, () => {
        // Later errors concern single connections.
        this.#server.off('error', reject).on('error', () => {});
        resolve();
      });
    });
  }
}

/** Also deletes the sockets of ended processes. */
async function isUsedByOthers(folder: string, own: string): Promise<boolean> {
  const others = fs.readdirSync(folder).filter((name) => LOCK_NAME.test(name) && name !== own);
  const isRunning = await Promise.all(
    others.map(async (name) => {
      const isRunning = await isListening(join(folder, name));
      if (!isRunning) fs.rmSync(join(folder, name), { force: true });
      return isRunning;
    }),
  );
  return isRunning.includes(true);
}

/** True also for a stopped process, because the system accepts the connection. */
export async function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', ({ code }: NodeJS.ErrnoException) => {
      // After any other error the process may still run.
      resolve(code !== 'ECONNREFUSED' && code !== 'ENOENT');
    });
  });
}

async function wait(ms: number): Promise<void> {
  await new Promise<void>((resolve) => setTimeout(resolve, ms));
}

const LOCK_NAME = /^lock-[0-9a-f]{8}$/;
const ATTEMPTS_MAX = 3;
/** Longer than a process needs to check all sockets. */
const WAIT_MS = 50;
