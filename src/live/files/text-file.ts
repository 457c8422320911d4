/** Reads files that people write: up to a size limit, and in UTF-8 or UTF-16. */
import { closeSync, createReadStream, openSync, readSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { isObject } from '../../core/arguments.ts';
import { UsageError } from '../../core/index.ts';
import { withoutSecrets } from '../../core/without-secrets.ts';
import { exists, ownerText } from '../disk/access.ts';

/** Enough for any settings, and for thousands of seeds. */
const TEXT_BYTES_MAX = 2 ** 20;

/**
 * Returns the text of a file, with `\n` at the end of each line.
 *
 * @throws UsageError BAD_OPTION; names the file and the reason
 */
export function readTextFile(path: string, bytesMax = TEXT_BYTES_MAX): string {
  return plainLines(decodeText(readBytes(path, bytesMax), path));
}

/** Like `readBytes`, for a file with keys or tokens. */
export function readSecretBytes(path: string): Uint8Array {
  try {
    return readBytes(path);
  } catch (error) {
    throw withoutSecretPath(path, error);
  }
}

/** Like `readTextFile`, for a file with keys or tokens. */
export function readSecretText(path: string): string {
  return plainLines(decodeText(readSecretBytes(path), path));
}

/** Like `readTextFile`, without blocking the process, also for standard input: `-`. */
export async function loadTextFile(path: string, bytesMax = TEXT_BYTES_MAX): Promise<string> {
  return plainLines(decodeText(await loadBytes(path, bytesMax), path));
}

/** Returns the content of a file, or of standard input for `-`. */
export async function loadBytes(path: string, bytesMax: number): Promise<Uint8Array> {
  const options = { end: bytesMax }; // One byte more than allowed.
  const stream = path === '-' ? process.stdin : createReadStream(expandHome(path), options);
  const chunks: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const chunk of stream as AsyncIterable<Uint8Array>) {
      length += chunk.length;
      if (length > bytesMax) throw tooLargeError(path, bytesMax);
      chunks.push(chunk);
    }
  } catch (error) {
    throw error instanceof UsageError ? error : unreadableError(path, error as Error);
  }
  return new Uint8Array(Buffer.concat(chunks));
}

/** Reads until the end, because a pipe has no size. */
export function readBytes(path: string, bytesMax = TEXT_BYTES_MAX): Uint8Array {
  const buffer = new Uint8Array(bytesMax + 1);
  let length = 0;
  try {
    const file = openSync(expandHome(path), 'r');
    try {
      for (let count = -1; count !== 0 && length <= bytesMax; length += count) {
        count = readSync(file, buffer, length, buffer.length - length, null);
      }
    } finally {
      closeSync(file);
    }
  } catch (error) {
    throw unreadableError(path, error as Error);
  }
  if (length > bytesMax) throw tooLargeError(path, bytesMax);
  return buffer.subarray(0, length);
}

/** Adds the name of an option to an error about its file, and advice if the file is unreadable. */
export function withOptionName(option: string, error: unknown): unknown {
  if (!(error instanceof UsageError)) return error;
  const isUnreadable = isObject(error.cause) && 'syscall' in error.cause;
  const advice = isUnreadable ? ': check the path and its permissions' : '';
  const text = `${option}: ${error.message}${advice}`;
  return new UsageError(error.code, text, { cause: error });
}

/** Calls `read` with the value of an option. Errors name the option. */
export function readOption<T>(option: string, path: string, read: (path: string) => T): T {
  checkPathGiven(option, path);
  try {
    return read(path);
  } catch (error) {
    throw withOptionName(option, error);
  }
}

/** @throws UsageError BAD_OPTION */
export function checkPathGiven(option: string, path: string): void {
  if (path.trim() === '')
    throw new UsageError('BAD_OPTION', `${option}: the path is empty: specify a file`);
}

/** Replaces the line ends of all systems by `\n`. */
export function plainLines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}

/** Returns the lines with content. `#` starts a comment. */
export function withoutComments(text: string): string[] {
  const lines = text.split('\n').map((line) => line.replace(/#.*/, '').trim());
  return lines.filter((line) => line !== '');
}

/**
 * Replaces `~` at the start, which only a shell expands.
 *
 * @throws UsageError BAD_OPTION if there is no home folder, as for most users of containers
 */
export function expandHome(path: string): string {
  if (!/^~(?=$|[/\\])/.test(path)) return path;
  const home = homeFolder();
  if (home !== '') return join(home, path.slice(1));
  throw new UsageError('BAD_OPTION', `${path}: this user has no home folder: use an absolute path`);
}

function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return '';
  }
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark.
 *
 * @throws UsageError BAD_OPTION for anything else
 */
export function decodeText(bytes: Uint8Array, path: string): string {
  return textDecoder(bytes, path)(bytes);
}

/** Like `decodeText`, for a file that is decoded in parts. `start` is its first part. */
export function textDecoder(start: Uint8Array, path: string) {
  const decoder = new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
  return (part: Uint8Array, options?: { readonly stream: boolean }): string => {
    try {
      const text = decoder.decode(part, options);
      if (!text.includes('\0')) return text;
    } catch {
      // The decoder's error doesn't name the file.
    }
    throw new UsageError('BAD_OPTION', `${path} is not UTF-8 text: save it as UTF-8`);
  };
}

function tooLargeError(path: string, bytesMax: number): UsageError {
  const limit = bytesMax < 2 ** 20 ? `${bytesMax >> 10} kB` : `${bytesMax >> 20} MB`;
  return new UsageError('BAD_OPTION', `${path} is larger than ${limit}: use a smaller file`);
}

function unreadableError(path: string, error: Error): UsageError {
  if (withoutSecrets(path) !== path) return secretPathError(error);
  const reason = error.message.replace(/, \w+(?: '.*')?$/s, ''); // Without `, open 'PATH'`.
  const owner = (error as NodeJS.ErrnoException).code === 'EACCES' && ownerText(expandHome(path));
  const text = `${path} cannot be read: ${reason}${owner ? ` (${owner})` : ''}`;
  return new UsageError('BAD_OPTION', text, { cause: error });
}

/**
 * Hides the path in an error about a file with secrets, if the secret itself may have been given.
 * A token or a password has no form of its own, so this shows only what looks like a path.
 */
export function withoutSecretPath(path: string, error: unknown): unknown {
  const cause = error instanceof UsageError ? error.cause : undefined;
  const isMissing = isObject(cause) && 'syscall' in cause && !exists(expandHome(path));
  return isMissing && !LIKE_A_PATH.test(path) ? secretPathError(cause) : error;
}

/** Is too short for a secret, or ends with an extension, or with a folder and lower-case words. */
const LIKE_A_PATH = /(?:^.{0,5}|\.[a-z]{2,5}|[/\\][a-z_.-]+\d?)$/;

/** Drops the error of the system, because it has the path. */
function secretPathError(cause: object): UsageError {
  const { code, syscall } = cause as NodeJS.ErrnoException;
  const text = `cannot read the file (${code}); its path is hidden because it may be a secret`;
  return new UsageError('BAD_OPTION', text, { cause: { code, syscall } });
}
