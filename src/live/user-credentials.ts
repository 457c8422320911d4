/** The secret and the HTTP token that hearsay generates for a user who hasn't set any. */
import fs from 'node:fs';
import { join } from 'node:path';
import { HearsayError } from '../core/index.ts';
import { refusalText } from './disk/access.ts';
import { createOnce, homeOf, makePrivateFolder } from './disk/home-folder.ts';
import { loadCrypto } from './net/load-crypto.ts';
import { drawSecret, parseSecret } from './net/secret.ts';

export interface Credential {
  readonly text: string;
  /** Only this user can read it. */
  readonly file: string;
}

/**
 * Lets this user's nodes on this machine join each other, and keeps out other users.
 *
 * @throws HearsayError FOLDER_UNUSABLE
 */
export function userSecret(): Credential {
  return credential('secret', 'secret', drawSecret, parseSecret);
}

/**
 * The admin token of this user's daemons.
 *
 * @throws HearsayError FOLDER_UNUSABLE
 */
export function userToken(): Credential {
  return credential('token', 'httpTokens', drawToken, checkToken);
}

/** Has 128 bits, so that a link with it fits on one line. */
export function drawToken(): string {
  return loadCrypto().randomBytes(16).toString('base64url');
}

function checkToken(text: string): void {
  if (!/^[\w-]{22}$/.test(text)) throw new Error('not a generated token');
}

/**
 * @param option the option that replaces the generated value
 * @param check throws if the file's content is damaged
 */
function credential(
  name: string,
  option: string,
  draw: () => string,
  check: (text: string) => unknown,
): Credential {
  let file = 'the home folder';
  let text: string | undefined;
  try {
    const folder = join(homeOf(process.env), 'credentials');
    file = join(folder, name);
    makePrivateFolder(folder);
    if (!fs.existsSync(file)) createOnce(file, draw());
    text = fs.readFileSync(file, 'utf8').trim();
    check(text);
    return { text, file };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const problem =
      text === undefined
        ? `is unusable (${refusalText(error, file) ?? code ?? message}): fix that, ` +
          'set HEARSAY_HOME to a writable folder'
        : 'is damaged: delete it';
    throw new HearsayError(
      'FOLDER_UNUSABLE',
      `the generated ${name} is kept in ${file}, which ${problem}, or set \`${option}\``,
      { cause: error },
    );
  }
}
