/** A file with one key on each line. The first key encrypts. */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { HearsayError, UsageError } from '../../core/index.ts';
import { keyringOf } from '../net/secret.ts';
import { replaceFile } from '../disk/disk.ts';
import { readSecretText, expandHome, readTextFile, withoutComments } from '../files/text-file.ts';

/** @throws HearsayError FAILED if the file cannot be read, otherwise BAD_OPTION or BAD_SECRET */
export function readSecretFile(option: string, path: string): string[] {
  if (path.trim() === '') {
    throw new UsageError('BAD_OPTION', `${option}: the path is empty: specify a key file`);
  }
  try {
    const secrets = withoutComments(readSecretText(path));
    keyringOf(secrets); // Checks them here, because only this message can name the file.
    return secrets;
  } catch (error) {
    const { cause, code, message } = error as UsageError;
    const text = `${option}: ${message.replace(/^secret: /, `${path} `)}`;
    throw new HearsayError(cause === undefined ? code : 'FAILED', text, { cause: error });
  }
}

export function isRegularFile(path: string): boolean {
  return fs.statSync(expandHome(path), { throwIfNoEntry: false })?.isFile() === true;
}

/** False for a pipe, and if the file or its folder is read-only. The mode also holds for root. */
export function isReplaceable(path: string): boolean {
  try {
    const file = fs.realpathSync(expandHome(path));
    for (const one of [file, dirname(file)]) fs.accessSync(one, fs.constants.W_OK);
    const stats = fs.statSync(file);
    return stats.isFile() && (stats.mode & fs.constants.S_IWUSR) !== 0;
  } catch {
    return false;
  }
}

/** Replaces the keys, and keeps the lines with only a comment. Throws if it cannot. */
export function writeSecretFile(path: string, secrets: readonly string[]): void {
  if (!isReplaceable(path)) throw new Error(`${path} is read-only or missing`);
  const text = readTextFile(path);
  if (withoutComments(text).join() === secrets.join()) return; // Another node shares the file.
  const comments = text.split('\n').filter((line) => /^\s*#/.test(line));
  replaceFile(expandHome(path), Buffer.from([...comments, ...secrets, ''].join('\n')));
}
