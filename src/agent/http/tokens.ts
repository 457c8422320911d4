import { createHash, timingSafeEqual } from 'node:crypto';
import { withoutComments } from '../../live/files/text-file.ts';
import { UsageError } from '../../core/index.ts';
import { ROLES, type TokenRole } from '../api/route.ts';

/** Bearer tokens of the HTTP API. Only their hashes are kept. */
export class Tokens {
  readonly #roles: readonly { readonly hash: Uint8Array; readonly role: TokenRole }[];

  /**
   * @param lines a role and a token each, such as `read:2f9c…`. `#` starts a comment
   * @throws UsageError BAD_OPTION; the message never contains a token
   */
  constructor(lines: readonly string[]) {
    this.#roles = lines.flatMap((line, i) => {
      const [text = ''] = withoutComments(line);
      if (text === '') return [];
      const [, name = '', token = ''] = /^(\w+)[:\s]\s*(\S+)$/.exec(text) ?? [];
      const role = ROLES.find((role) => role === name && role !== 'none');
      if (role !== undefined && TOKEN.test(token)) return [{ hash: hashOf(token), role }];
      const advice = 'give read, write or admin, a colon, and a token from `hearsay keygen`';
      throw new UsageError('BAD_OPTION', `httpTokens: line ${i + 1} is not valid: ${advice}`);
    });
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
    if (this.size === 0) return 'admin'; // Without tokens, the address is the only protection.
    if (authorization === null) return 'none';
    const hash = hashOf(authorization.replace(/^Bearer +/i, ''));
    const matches = this.#roles.filter((known) => timingSafeEqual(known.hash, hash));
    return matches[0]?.role;
  }
}

function hashOf(token: string): Uint8Array {
  return createHash('sha256').update(token).digest();
}

/** Characters of RFC 6750. Shorter tokens could be guessed. */
const TOKEN = /^[\w.~+/-]{16,512}=*$/;
