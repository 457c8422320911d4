import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isPrivateFolder, makeFolder, userId } from '../../live/disk/disk.ts';
import { ownerText, refusalText } from '../../live/disk/access.ts';
import { excessBytes } from '../../live/disk/short-path.ts';
import { UsageError } from '../../core/index.ts';

/**
 * Returns the folders where an agent of this user may have its control socket, the preferred one
 * first. Services have no `XDG_RUNTIME_DIR`, and it is deleted when the user logs out.
 */
export function socketFolders(environment: NodeJS.ProcessEnv = process.env): string[] {
  const runtime = environment['XDG_RUNTIME_DIR'] ?? '';
  const shared = join(tmpdir(), `hearsay-${userId()}`);
  return runtime === '' ? [shared] : [join(runtime, 'hearsay'), shared];
}

/** Returns the folders where a command looks for agents of this user. */
export function searchedFolders(): string[] {
  const folders = socketFolders();
  // `sudo`, cron and services remove the variable.
  return folders.length > 1 ? folders : [...folders, `/run/user/${userId()}/hearsay`];
}

/** Returns the default paths of an agent's control socket. */
export function socketPaths(name: string, environment?: NodeJS.ProcessEnv): string[] {
  const file = `${encodeURIComponent(name)}.sock`;
  return socketFolders(environment).map((folder) => join(folder, file));
}

/** @throws UsageError SOCKET_UNUSABLE */
export function checkPathLength(path: string): void {
  if (path === '') {
    throw new UsageError(
      'SOCKET_UNUSABLE',
      'the control socket path is empty: set one with --socket',
    );
  }
  const bytes = excessBytes(path);
  if (bytes <= 0) return;
  throw new UsageError(
    'SOCKET_UNUSABLE',
    `the control socket name is ${bytes} bytes over the system limit: ` +
      `choose a shorter one with --socket (${path})`,
  );
}

/**
 * Creates the folder of a default path, with access for this user only. Another folder must exist.
 *
 * @throws UsageError SOCKET_UNUSABLE
 */
export function createSocketFolder(path: string): void {
  const folder = dirname(path);
  if (!socketFolders().includes(folder)) {
    if (existsSync(folder)) return;
    const text = `control socket ${path}: create the folder ${folder}, or choose another --socket`;
    throw new UsageError('SOCKET_UNUSABLE', text);
  }
  try {
    makeFolder(folder);
  } catch (error) {
    const why = refusalText(error, folder) ?? (error as NodeJS.ErrnoException).code;
    const text = `${folder} cannot be created (${why}): choose another socket with --socket`;
    throw new UsageError('SOCKET_UNUSABLE', text, { cause: error });
  }
  checkPrivate(folder);
}

/**
 * Rejects a folder that another user has created in the shared temporary directory.
 *
 * @throws UsageError SOCKET_UNUSABLE
 */
export function checkPrivate(folder: string): void {
  if (!existsSync(folder) || isPrivateFolder(folder)) return;
  const why = ownerText(folder) ?? `${folder} must be owned by this user and have mode 0700`;
  throw new UsageError('SOCKET_UNUSABLE', `${why}: fix that or pass --socket`);
}
