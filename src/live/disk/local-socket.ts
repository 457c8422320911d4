/**
 * A socket with a path in the file system, which also shows whether its process still runs.
 *
 * - Windows listens only on named pipes. There, the file at the path has the name of a pipe.
 * - If too many connections wait for a paused process, macOS refuses the next one, and Windows
 *   lets it wait for 30 s. There, the process also holds a file, and others look at that first.
 */
import { once } from 'node:events';
import fs from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { basename } from 'node:path';
import { codeOf } from '../net/error-code.ts';
import { retryWhileBusy } from './disk.ts';
import { holdFile, isHeld } from './held-file.ts';
import { shortPathTo } from './short-path.ts';
import { loadCrypto } from '../net/load-crypto.ts';

/**
 * Listens at once, also in a worker of node:cluster. Returns a function that deletes the files:
 * call it when the server closes. Throws a system error, or the server emits one.
 */
export function listenAt(server: Server, path: string, platform = process.platform): () => void {
  const address = addressOf(path, platform, () => loadCrypto().randomBytes(16).toString('hex'));
  try {
    server.listen({ path: address.path, exclusive: true });
  } finally {
    address.release();
  }
  if (!server.listening || isPipe(path)) return () => {};
  let held: number | undefined;
  try {
    held = holdFile(heldFileOf(path, platform), platform);
    if (platform === 'win32') fs.writeSync(held!, address.path.slice(PIPE_PREFIX.length));
  } catch (error) {
    server.close();
    throw error;
  }
  let isRemoved = false;
  return () => {
    if (isRemoved) return; // The path may belong to another process by now.
    isRemoved = true;
    try {
      removeSocket(path, platform);
    } catch {
      // The files of a closed socket are harmless, and the next process deletes them.
    }
    if (held !== undefined) fs.closeSync(held);
  };
}

/** Throws a system error, or the socket emits one. */
export function connectTo(path: string, platform = process.platform): Socket {
  const address = addressOf(path, platform, () => readPipeId(path));
  return connect(address.path).once('connect', address.release).once('error', address.release);
}

/** False only if the process has surely ended, or has closed the socket. */
export async function isListening(path: string, platform = process.platform): Promise<boolean> {
  if (isHeld(heldFileOf(path, platform), platform)) return true;
  try {
    const socket = connectTo(path, platform);
    await once(socket, 'connect');
    socket.destroy();
    return true;
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') return codeOf(error) !== 'ECONNREFUSED';
    return platform !== 'win32' && fs.existsSync(path); // Only the short path may be missing.
  }
}

/** Deletes the files of a socket. Throws system errors. */
export function removeSocket(path: string, platform = process.platform): void {
  for (const file of new Set([heldFileOf(path, platform), path]))
    retryWhileBusy(() => fs.rmSync(file, { force: true }), platform);
}

/** True if {@link listenAt} can have created this file. */
export function isSocketFile(path: string, stats: fs.Stats): boolean {
  if (process.platform !== 'win32') return stats.isSocket();
  return stats.isFile() && readPipeId(path) !== '';
}

/** True for a named pipe of Windows, which needs no file. */
export function isPipe(path: string): boolean {
  return /^\\\\[.?]\\pipe\\/i.test(path);
}

function addressOf(path: string, platform: NodeJS.Platform, pipeId: () => string) {
  if (platform !== 'win32') return shortPathTo(path, platform);
  if (isPipe(path)) return { path, release: () => {} };
  // The pipe of a discovered process is named after the ID in the name of its files.
  const id = /^([0-9a-f]{12})\.sock$/.exec(basename(path))?.[1] ?? pipeId();
  return { path: PIPE_PREFIX + id, release: () => {} };
}

/** Empty if the file has other content. */
function readPipeId(path: string): string {
  const text = retryWhileBusy(() => fs.readFileSync(path, 'utf8'));
  return /^([0-9a-f]{12}|[0-9a-f]{32})$/.test(text) ? text : '';
}

function heldFileOf(path: string, platform: NodeJS.Platform): string {
  return platform === 'win32' || platform === 'linux' ? path : `${path}.held`;
}

const PIPE_PREFIX = '\\\\.\\pipe\\hearsay-';
