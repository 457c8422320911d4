import { createSecretKey, hkdfSync, randomBytes, type KeyObject } from 'node:crypto';
import { Keyring, NO_ENCRYPTION, type RingKey } from '../../core/transport/keyring.ts';
import { UsageError } from '../../core/index.ts';

/** Key length of AES-256. */
export const SECRET_BYTES = 32;

/** Never used for encryption itself: `deriveBytes` derives all other keys from it. */
export interface SecretKey extends RingKey {
  readonly material: KeyObject;
}

/** A key of a node, or {@link NO_ENCRYPTION}. */
export type NodeKey = SecretKey | typeof NO_ENCRYPTION;

/** True if the node accepts data without encryption. */
export function acceptsPlain(keyring: Keyring<NodeKey>): boolean {
  return keyring.find(NO_ENCRYPTION.id) !== undefined;
}

/** Returns a random secret as base64. */
export function drawSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64');
}

/** Returns the keys of the secrets in a text, and skips all other words. */
export function keysIn(text: string): SecretKey[] {
  return (text.match(/[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=/g) ?? []).map(parseSecret);
}

/** Returns a secret that a node can have beside these keys, unless they have taken every id. */
export function drawSecretBeside(keys: readonly RingKey[]): string {
  const ids = [...new Set(keys.map(({ id }) => id))].slice(0, IDS - 1);
  for (;;) {
    const secret = drawSecret();
    if (!ids.includes(parseSecret(secret).id)) return secret;
  }
}

/**
 * Parses a secret: 32 random bytes in base64. Passwords are rejected, since they can be guessed.
 *
 * @throws UsageError BAD_SECRET
 */
export function parseSecret(text: string): SecretKey {
  const bytes = Buffer.from(text, 'base64');
  if (bytes.length !== SECRET_BYTES || bytes.toString('base64') !== text) {
    throw badSecretError(secretFault(text, bytes));
  }
  const material = createSecretKey(bytes);
  const idBytes = Buffer.from(deriveBytes(material, NO_SALT, 'fingerprint', 5));
  return {
    id: 1 + (idBytes[4]! % IDS),
    fingerprint: idBytes.subarray(0, 4).toString('hex'),
    material,
  };
}

/** Does not repeat the text, because logs keep the message. */
function secretFault(text: string, bytes: Uint8Array): string {
  if (text === '') return 'is empty';
  if (!/^[A-Za-z0-9+/]+=*$/.test(text)) return 'contains characters that are not valid base64';
  return bytes.length === SECRET_BYTES
    ? 'is incomplete'
    : `has ${bytes.length} bytes instead of ${SECRET_BYTES}`;
}

function badSecretError(fault: string): UsageError {
  const advice =
    'expected 32 random bytes in base64 (44 characters), as printed by `hearsay keygen`';
  return new UsageError('BAD_SECRET', `secret: ${fault}: ${advice}`);
}

/** Creates a keyring that encrypts with the first secret. @throws UsageError BAD_SECRET */
export function keyringOf(secret: string | readonly string[]): Keyring<NodeKey> {
  return new Keyring(parseKeys(secret));
}

/** Parses one or more secrets. @throws UsageError BAD_SECRET */
export function parseKeys(secret: string | readonly string[]): [NodeKey, ...NodeKey[]] {
  const [first, ...others] = typeof secret === 'string' ? [secret] : secret;
  if (first === undefined) throw badSecretError('is empty');
  return [parseKey(first), ...others.map(parseKey)];
}

/** Parses a secret, or `none`. @throws UsageError BAD_SECRET */
export function parseKey(text: string): NodeKey {
  return text === NO_ENCRYPTION.fingerprint ? NO_ENCRYPTION : parseSecret(text);
}

/** HKDF-SHA256 (RFC 5869). Each purpose gives independent bytes. */
export function deriveBytes(
  material: KeyObject,
  salt: Uint8Array,
  purpose: string,
  bytes: number,
): ArrayBuffer {
  return hkdfSync('sha256', material, salt, `hearsay 1 ${purpose}`, bytes);
}

/** An id has one byte, and 0 means no encryption. */
const IDS = 255;
const NO_SALT = new Uint8Array(0);
