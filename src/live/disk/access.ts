/** Finds out why this process may not use a path: another owner, or `node --permission`. */
import fs from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { codeOf } from '../net/error-code.ts';
import { userId } from './disk.ts';

/** Like `existsSync`, but undefined if `node --permission` forbids the question. */
export function exists(path: string): boolean | undefined {
  try {
    return fs.existsSync(path);
  } catch {
    return undefined;
  }
}

/**
 * Returns the cause of a refused access, and its remedy. Undefined for other errors.
 *
 * @param folder has only files of hearsay
 */
export function refusalText(error: unknown, folder: string): string | undefined {
  const { path = folder, resource } = error as { path?: string; resource?: string };
  if (['EACCES', 'EPERM'].includes(codeOf(error))) return ownerText(path, folder);
  if (codeOf(error) !== 'ERR_ACCESS_DENIED') return undefined;
  return resource
    ? `node --permission denies access to ${resource}: create ${folder}, and pass it to ` +
        '--allow-fs-read and --allow-fs-write'
    : 'node --permission blocks a required call: run without that flag';
}

/** Names another user who owns the path, or the nearest visible folder above it. */
export function ownerText(given: string, folder?: string): string | undefined {
  if (process.platform === 'win32') return undefined;
  let path = resolve(given);
  while (!exists(path) && dirname(path) !== path) path = dirname(path);
  const owner = exists(path) ? fs.statSync(path, { throwIfNoEntry: false })?.uid : undefined;
  const user = userId();
  if (owner === undefined || owner === user) return undefined;
  const cause = `${path} belongs to ${userText(owner)}, but this process runs as ${userText(user)}`;
  if (folder === undefined) return cause;
  if (user === 0) return `${cause}: run it as that user`;
  const isOurs = (path + sep).startsWith(folder + sep);
  const remedy = isOurs
    ? `run \`sudo chown -R ${user}\` on ${folder}`
    : 'give this user write access';
  return `${cause}: ${remedy}`;
}

function userText(id: number): string {
  return id === 0 ? 'root' : `user ${id}`;
}
