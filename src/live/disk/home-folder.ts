/** The folder in which hearsay keeps one user's files. These functions throw system errors. */
import fs from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { expandHome } from '../files/text-file.ts';
import { loadCrypto } from '../net/load-crypto.ts';
import { ownerText } from './access.ts';
import { isPrivateFolder, makeFolder } from './disk.ts';

/** XDG_STATE_HOME and TMPDIR do not count, because services and shells differ in them. */
export function homeOf(variables: Readonly<Record<string, string | undefined>>): string {
  const given = variables['HEARSAY_HOME']?.trim();
  return given ? resolve(expandHome(given)) : join(homedir(), '.local', 'state', 'hearsay');
}

/** Also throws if the folder exists, and other users have access to it. */
export function makePrivateFolder(path: string): void {
  makeFolder(path);
  if (!isPrivateFolder(path))
    throw new Error(ownerText(path, path) ?? `${path} must have mode 700`);
}

/** The first of several processes wins, and no process reads half a file. */
export function createOnce(path: string, text: string): void {
  const temporary = `${path}.${loadCrypto().randomUUID()}`;
  try {
    // The flag `s` waits for the disk, and is allowed under `node --permission`.
    fs.writeFileSync(temporary, `${text}\n`, { flag: 'as', mode: 0o600 });
    fs.linkSync(temporary, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    fs.rmSync(temporary, { force: true });
  }
}
