/** File operations that survive a kill or a power failure. They throw system errors. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { loadCrypto } from '../net/load-crypto.ts';

/**
 * Also creates the parents. The option `recursive` of Node.js hangs in /proc, and reports a
 * read-only disk as a missing folder.
 */
export function makeFolder(path: string): void {
  if (fs.existsSync(path)) return;
  if (dirname(path) !== path) makeFolder(dirname(path));
  try {
    fs.mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    // Another process may just have created it.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

/** True if only this user has access. Windows has no modes. */
export function isPrivateFolder(path: string): boolean {
  const found = fs.lstatSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory() !== true) return false;
  return process.platform === 'win32' || (found.uid === userId() && (found.mode & 0o077) === 0);
}

/** Works without an entry in /etc/passwd, which containers often lack. */
export function userId(): number {
  return process.getuid?.() ?? -1;
}

/** Creates a file and returns when it is on disk. Throws if the path exists. */
export function createFile(path: string, data: Uint8Array, mode = 0o600): void {
  const fd = fs.openSync(path, 'wx', mode);
  try {
    writeFully(fd, data, 0);
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
  syncFolder(dirname(path));
}

/** Replaces a file atomically. Keeps its mode, its owner and symbolic links to it. */
export function replaceFile(path: string, data: Uint8Array): void {
  const file = fs.realpathSync(path);
  const { gid, mode, uid } = fs.statSync(file);
  const temporary = `${file}.${loadCrypto().randomUUID()}`;
  try {
    createFile(temporary, data);
    fs.chownSync(temporary, uid, gid);
    fs.chmodSync(temporary, mode);
    renameFile(temporary, file);
  } finally {
    fs.rmSync(temporary, { force: true });
  }
  syncFolder(dirname(file));
}

/** Renames a file, also over another one. */
export function renameFile(from: string, to: string): void {
  retryWhileBusy(() => fs.renameSync(from, to));
}

/** Windows refuses a file for a moment while another process reads, scans or deletes it. */
export function retryWhileBusy<T>(use: () => T, platform = process.platform): T {
  for (let waitMs = 1; ; waitMs *= 2) {
    try {
      return use();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const isBusy = platform === 'win32' && (code === 'EPERM' || code === 'EBUSY');
      if (!isBusy || waitMs > BUSY_WAIT_MS_MAX) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
    }
  }
}

/** All waits together block the process for half a second, which a lease survives. */
const BUSY_WAIT_MS_MAX = 256;

/** Repeats the write, because the system may write fewer bytes than requested. */
export function writeFully(fd: number, data: Uint8Array, position: number): void {
  for (let done = 0; done < data.length;) {
    done += fs.writeSync(fd, data, done, data.length - done, position + done);
  }
}

/** Brings the names of files to disk, because syncing a file does not. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return; // It cannot sync a folder.
  const fd = fs.openSync(folder, 'r');
  try {
    fs.fsyncSync(fd);
  } catch (error) {
    // Some file systems do not support this and do not need it.
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
  } finally {
    fs.closeSync(fd);
  }
}
