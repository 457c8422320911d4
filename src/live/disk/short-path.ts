/**
 * Reaches a Unix socket whose path is longer than the system allows, through a link to its folder.
 *
 * The socket stays where it is. The link is needed only while a process binds or connects, so
 * processes need not share /tmp, and cleaning /tmp does no harm.
 */
import fs from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { isPrivateFolder, makeFolder, userId } from './disk.ts';
import { loadCrypto } from '../net/load-crypto.ts';

interface ShortPath {
  readonly path: string;
  /** Deletes the link. */
  readonly release: () => void;
}

/** Throws system errors. */
export function shortPathTo(path: string, platform: NodeJS.Platform): ShortPath {
  if (Buffer.byteLength(path) <= bytesMax(platform)) return { path, release: () => {} };
  if (excessBytes(path, platform) > 0) throw new Error(`the file name in ${path} is too long`);
  const link = drawLink(dirname(path));
  try {
    makeFolder(dirname(link));
    if (!isPrivateFolder(dirname(link))) throw new Error('it is not private to this user');
    fs.chmodSync(dirname(link), 0o700); // The umask for a socket is too strict for a folder.
    fs.symlinkSync(resolve(dirname(path)), link);
  } catch (cause) {
    const text = `the socket path is so long that it needs a symlink in ${dirname(link)}`;
    throw new Error(`${text}: ${(cause as Error).message}`, { cause });
  }
  return { path: `${link}/${basename(path)}`, release: () => removeLink(link) };
}

/** Positive if the name of the socket is too long even with a link. */
export function excessBytes(path: string, platform = process.platform): number {
  const excessOf = (text: string): number => Buffer.byteLength(text) - bytesMax(platform);
  if (platform === 'win32' || excessOf(path) <= 0) return 0;
  return Math.min(excessOf(path), excessOf(`${drawLink(dirname(path))}/${basename(path)}`));
}

/** Selects the sockets of a folder from the paths to which sockets were bound. */
export function boundIn(folder: string, paths: readonly string[]): string[] {
  const starts = [`${folder}/`, linkStart(folder)];
  return paths.filter((path) => starts.some((start) => path.startsWith(start)));
}

function drawLink(folder: string): string {
  return linkStart(folder) + loadCrypto().randomBytes(4).toString('hex');
}

/** Not in TMPDIR, which takes half of the allowed length on macOS. */
function linkStart(folder: string): string {
  const hash = loadCrypto().createHash('sha256').update(folder).digest('hex').slice(0, 10);
  return `/tmp/hearsay-${userId()}/${hash}`;
}

function removeLink(link: string): void {
  try {
    fs.unlinkSync(link);
  } catch {
    // It is gone already.
  }
}

/** Size of `sun_path` without the final zero: 108 bytes on Linux, 104 on macOS and the BSDs. */
function bytesMax(platform: NodeJS.Platform): number {
  return platform === 'linux' ? 107 : 103;
}
