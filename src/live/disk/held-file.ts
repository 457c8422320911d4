/**
 * A file that a process holds until it closes the file or ends. Linux has no flag of `open` for it.
 *
 * On macOS and the BSDs, `open` takes a lock. On Windows, nobody can open a file for sole use while
 * it is open. Node.js has no names for these flags, but passes their numbers to libuv.
 */
import fs from 'node:fs';
import { codeOf } from '../net/error-code.ts';

/** Creates the file, and returns its descriptor. Undefined if the system has no such locks. */
export function holdFile(path: string, platform: NodeJS.Platform): number | undefined {
  if (platform === 'win32') return fs.openSync(path, 'wx');
  if (!BSD.test(platform)) return undefined;
  const { O_CREAT, O_EXCL, O_WRONLY } = fs.constants;
  fs.rmSync(path, { force: true }); // Otherwise `open` could wait for an earlier holder.
  try {
    return fs.openSync(path, O_CREAT | O_EXCL | O_WRONLY | O_EXLOCK, 0o600);
  } catch (error) {
    if (codeOf(error) === 'ENOTSUP') return undefined;
    throw error;
  }
}

/** True if a process holds the file, or if an error hides the answer. */
export function isHeld(path: string, platform: NodeJS.Platform): boolean {
  if (platform !== 'win32' && !BSD.test(platform)) return false;
  const flags = platform === 'win32' ? UV_FS_O_EXLOCK : O_SHLOCK | fs.constants.O_NONBLOCK;
  try {
    fs.closeSync(fs.openSync(path, flags));
    return false;
  } catch (error) {
    return !['ENOENT', 'ENOTSUP'].includes(codeOf(error));
  }
}

const BSD = /darwin|bsd/;
/** From `fcntl.h` of macOS and the BSDs. */
const O_SHLOCK = 0x10;
const O_EXLOCK = 0x20;
/** From `uv/win.h` of libuv. */
const UV_FS_O_EXLOCK = 0x1000_0000;
