import { once } from 'node:events';
import { existsSync, lstatSync, renameSync, unlinkSync } from 'node:fs';
import type { Server as HttpServer } from 'node:http';
import type { Server } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import type { Logger } from '../../cluster/events/logger.ts';
import { isListening, isPipe, isSocketFile, listenAt } from '../../live/disk/local-socket.ts';
import { UsageError } from '../../core/index.ts';
import { closeServer } from '../http/http-server.ts';
import { checkPathLength, createSocketFolder } from './socket-path.ts';
import { ownerText } from '../../live/disk/access.ts';

export interface ControlSocketOptions {
  readonly server: HttpServer;
  /** The socket uses the first usable path. */
  readonly paths: readonly string[];
  readonly logger: Logger;
}

/** Socket of an agent. Listens again if its file is deleted, for example at a logout. */
export class ControlSocket {
  readonly #options: ControlSocketOptions;
  #path = '';
  #remove: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Pending while the socket listens again. */
  #renewal: Promise<void> | undefined;
  /** Deletes the file if the process ends without {@link close}. */
  readonly #onExit = (): void => this.#remove?.();

  /** @throws UsageError SOCKET_TAKEN or SOCKET_UNUSABLE */
  static async open(options: ControlSocketOptions): Promise<ControlSocket> {
    const socket = new ControlSocket(options);
    await socket.#listen();
    socket.#timer = setInterval(() => socket.#check(), CHECK_MS).unref();
    process.once('exit', socket.#onExit);
    return socket;
  }

  private constructor(options: ControlSocketOptions) {
    this.#options = options;
    // Concerns single connections, for example without a free file descriptor.
    options.server.on('error', () => {});
  }

  get path(): string {
    return this.#path;
  }

  /** Resolves after the current responses. */
  async close(): Promise<void> {
    const { server } = this.#options;
    clearInterval(this.#timer);
    process.off('exit', this.#onExit);
    await this.#renewal;
    const closed = closeServer(server);
    this.#remove?.();
    await closed;
  }

  #check(): void {
    if (this.#renewal !== undefined || isPipe(this.#path) || existsSync(this.#path)) return;
    this.#renewal = this.#renew().finally(() => (this.#renewal = undefined));
  }

  async #renew(): Promise<void> {
    const { server, logger } = this.#options;
    const before = this.#path;
    server.close();
    this.#remove?.();
    try {
      await this.#listen();
      logger.info(`control socket ${before} was deleted: listening again at ${this.#path}`);
    } catch {
      // The next check tries again.
    }
  }

  async #listen(): Promise<void> {
    const { server, paths } = this.#options;
    for (const path of paths) {
      try {
        this.#remove = await listenOn(server, path);
        this.#path = path;
        return;
      } catch (error) {
        const isUnusable = error instanceof UsageError && error.code === 'SOCKET_UNUSABLE';
        if (!isUnusable || path === paths.at(-1)) throw error;
      }
    }
  }
}

/**
 * Listens on a socket that only this user can open. Replaces the socket of an ended agent.
 * Resolves to a function that deletes its files.
 *
 * @throws UsageError SOCKET_TAKEN or SOCKET_UNUSABLE
 */
export async function listenOn(server: Server, path: string): Promise<() => void> {
  checkPathLength(path);
  try {
    if (!isPipe(path)) {
      createSocketFolder(path);
      await removeStaleSocket(path);
    }
    const remove = privately(() => listenAt(server, path));
    await once(server, 'listening');
    return remove;
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EADDRINUSE' || code === 'EEXIST') throw takenError(path);
    const why = (code === 'EACCES' && ownerText(path)) || message;
    const text = `control socket ${path}: ${why}: choose another path with --socket`;
    throw new UsageError('SOCKET_UNUSABLE', text, { cause: error });
  }
}

/** Sets the mode of a socket at its creation. */
function privately<T>(create: () => T): T {
  const before = process.umask(0o177);
  try {
    return create();
  } finally {
    process.umask(before);
  }
}

/** Deletes a socket without a listening process. */
async function removeStaleSocket(path: string): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!isSocketFile(path, found)) {
    const text = `${path} is not a socket: delete it or choose another path with --socket`;
    throw new UsageError('SOCKET_UNUSABLE', text);
  }
  if (await isListening(path)) throw takenError(path);
  await wait(STARTING_MS);
  if (await isListening(path)) throw takenError(path);
  // Another agent may just have replaced the socket. So the file is moved before it is deleted,
  // and moved back if it is not the one that was checked.
  const moved = `${path}-${Math.random().toString(36).slice(2)}`;
  try {
    renameSync(path, moved);
  } catch {
    return; // Another agent was faster. Listening will show which one has the path.
  }
  const { ino, mtimeMs } = lstatSync(moved);
  if (ino === found.ino && mtimeMs === found.mtimeMs) return unlinkSync(moved);
  renameSync(moved, path);
  throw takenError(path);
}

function takenError(path: string): UsageError {
  const text = `another daemon is using ${path}: stop it or choose another path with --socket`;
  // The socket of another user cannot be asked whether its agent has ended.
  const owner = ownerText(path);
  return new UsageError(
    'SOCKET_TAKEN',
    owner ? `${text}. That process may have exited: ${owner}` : text,
  );
}

const CHECK_MS = 2000;
/** A starting agent creates its socket shortly before it listens. */
const STARTING_MS = 50;
