import { hash as digest, timingSafeEqual } from 'node:crypto';
import { withoutComments } from '../../live/files/text-file.ts';
import { UsageError } from '../../core/index.ts';
import { ROLES, type TokenRole } from '../api/route.ts';

interface HashedToken {
  readonly hash: Buffer;
  readonly role: TokenRole;
}

/** Bearer tokens of the HTTP API. Only their hashes are kept. */
export class Tokens {
  readonly #roles: readonly HashedToken[];

  /**
   * @param lines a role and a token each, such as `read:2f9c…`. `#` starts a comment
   * @throws UsageError BAD_OPTION; the message never contains a token
   */
  constructor(lines: readonly string[]) {
    this.#roles = parseLines(lines);
  }

  get size(): number {
    return this.#roles.length;
  }

  /**
   * Returns the role of a request; undefined if its token is wrong. Takes the same time for all
   * tokens.
   *
   * @param authorization header of the request
   */
  roleOf(authorization: string | null): TokenRole | undefined {
    if (this.size === 0) return 'admin'; // Only with `insecure`.
    if (authorization === null) return 'none';
    return this.#roles[this.indexOf(authorization)]?.role;
  }

  /** Tells the valid tokens apart. -1 for any other. */
  indexOf(authorization: string | null): number {
    const hash = hashOf(authorization?.replace(/^Bearer +/i, '') ?? '');
    return this.#roles.map((known) => timingSafeEqual(known.hash, hash)).indexOf(true);
  }
}

/**
 * Returns lines that mean the same and contain no token, for options that stay in memory.
 *
 * @throws UsageError BAD_OPTION
 */
export function hashedTokens(lines: readonly string[] | undefined): string[] | undefined {
  return (
    lines && parseLines(lines).map(({ hash, role }) => `${role}:sha256:${hash.toString('hex')}`)
  );
}

function parseLines(lines: readonly string[]): HashedToken[] {
  return lines.flatMap((line, i) => {
    const [text = ''] = withoutComments(line);
    if (text === '') return [];
    const [, name = '', token = ''] = /^(\w+)[:\s]\s*(\S+)$/.exec(text) ?? [];
    const role = ROLES.find((role) => role === name && role !== 'none');
    const hex = /^sha256:([\da-f]{64})$/.exec(token)?.[1];
    if (role !== undefined && hex !== undefined) return { hash: Buffer.from(hex, 'hex'), role };
    if (role !== undefined && TOKEN.test(token)) return { hash: hashOf(token), role };
    const advice = 'expected read, write or admin, a colon, and a token from `hearsay keygen`';
    throw new UsageError('BAD_OPTION', `httpTokens: line ${i + 1} is not valid: ${advice}`);
  });
}

function hashOf(token: string): Buffer {
  return digest('sha256', token, 'buffer');
}

/** Characters of RFC 6750. Shorter tokens could be guessed. */
const TOKEN = /^[\w.~+/-]{16,512}=*$/;
