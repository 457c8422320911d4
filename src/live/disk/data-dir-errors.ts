/** Errors and reports of the data directory, with advice for the operator. */
import { join } from 'node:path';
import { HearsayError } from '../../core/index.ts';
import type { LogContents, saveDamagedLog } from './log-file.ts';
import { lockNamesIn } from './lock-socket.ts';
import { ownerText, refusalText } from './access.ts';

export function takenError(path: string): HearsayError {
  const text =
    `data directory ${path} is in use by another process: ` +
    'stop that process or choose another directory';
  // The socket of another user cannot be asked whether its process has ended.
  const [owner] = lockNamesIn(path).flatMap((name) => ownerText(join(path, name), path) ?? []);
  return new HearsayError(
    'DATA_DIR_TAKEN',
    owner ? `${text}. That process may have exited: ${owner}` : text,
  );
}

export function unusableError(path: string, cause: unknown): HearsayError {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  const remedy = refusalText(cause, path) ?? REMEDIES[code] ?? 'it cannot be used';
  const text = `data directory ${path}: ${remedy} (${message})`;
  return new HearsayError('DATA_DIR_UNUSABLE', text, { cause });
}

export function lostValueText(path: string, hash: string, isDamaged: boolean): string {
  const what = isDamaged ? 'is damaged and was renamed' : 'is missing';
  return (
    `data directory ${path}: the large value values/${hash} ${what}; this node will fetch it ` +
    'from other members, if one has it'
  );
}

export function damagedLogText(
  path: string,
  { damaged, records }: LogContents,
  { file, deleted }: ReturnType<typeof saveDamagedLog>,
): string {
  const deletedText =
    deleted.length === 0 ? '' : `, and the oldest such file was deleted (${deleted.join(', ')})`;
  return (
    `data directory ${path}: the last ${damaged.length} bytes of the log are damaged and ` +
    `were moved to ${file}${deletedText}; the ${records.length} records before them were kept`
  );
}

const REMEDIES: Readonly<Record<string, string>> = {
  ENOENT: 'the directory cannot be created; choose another path',
  EACCES: 'give this user read and write access',
  EPERM: 'give this user read and write access',
  EROFS: 'the disk is read-only; mount it read-write or choose another path',
  ENOSPC: 'the disk is full; free some space',
  EDQUOT: 'the disk quota is exceeded; free some space',
  EISDIR: 'it contains a directory where a file is expected; choose another path',
  ENOTDIR: 'this is not a directory; choose another path',
  EIO: 'the disk has failed; replace it',
};
