/** The file `id` of a data directory, by which the lock record recognizes that directory. */
import fs from 'node:fs';
import { join } from 'node:path';
import { createFile } from './disk.ts';

/** Returns the id. @param isNew true if the directory has no log, so that an old id is void */
export function ensureDiskId(folder: string, isNew: boolean): string {
  const known = isNew ? undefined : readDiskId(folder);
  if (known !== undefined) return known;
  const id = crypto.randomUUID();
  fs.rmSync(join(folder, 'id'), { force: true });
  createFile(join(folder, 'id'), Buffer.from(id));
  return id;
}

/** False if the directory may still be the one with this id. */
export function isDiskDeleted(folder: string, id: string): boolean {
  try {
    return readDiskId(folder) !== id;
  } catch {
    return false; // It may belong to another user.
  }
}

function readDiskId(folder: string): string | undefined {
  const file = join(folder, 'id');
  const isThere = fs.statSync(file, { throwIfNoEntry: false }) !== undefined;
  return isThere ? /^[\w-]{36}/.exec(fs.readFileSync(file, 'utf8'))?.[0] : undefined;
}
