/** Keys and certificates of signed identities as text. Readers throw BAD_IDENTITY or BAD_OPTION. */
import { UsageError } from '../../core/index.ts';
import { decodeCertificate, encodeCertificate } from '../../membership/trust/certificate.ts';
import type { Certificate } from '../../membership/trust/certificate.ts';
import { placeOf, readPem } from './pem-file.ts';
import { loadCrypto } from '../net/load-crypto.ts';

/** Returns a new private key in PEM, as `openssl genpkey -algorithm ed25519` does. */
export function drawPrivateKey(): string {
  return loadCrypto().generateKeyPairSync('ed25519', {
    privateKeyEncoding: { format: 'pem', type: 'pkcs8' },
    publicKeyEncoding: { format: 'pem', type: 'spki' },
  }).privateKey;
}

/** @param given path or text */
export function readPrivateKey(given: string): Uint8Array {
  const text = readPem(given, 'a private key');
  try {
    const { crv, d = '' } = loadCrypto().createPrivateKey(text).export({ format: 'jwk' });
    if (crv === 'Ed25519') return new Uint8Array(Buffer.from(d, 'base64url'));
  } catch {
    // The message of OpenSSL does not say what to do.
  }
  throw wrongFileError(given, 'an Ed25519 private key without a passphrase', 'key');
}

const CERTIFICATE_START = '-----BEGIN HEARSAY CERTIFICATE-----';
const CERTIFICATE_END = '-----END HEARSAY CERTIFICATE-----';

export function certificateText(certificate: Certificate): string {
  const base64 = Buffer.from(encodeCertificate(certificate)).toString('base64');
  return [CERTIFICATE_START, ...base64.match(/.{1,64}/g)!, CERTIFICATE_END, ''].join('\n');
}

/** @param given path or text */
export function readCertificate(given: string): Certificate {
  const text = readPem(given, 'a hearsay certificate');
  const base64 = text.split(CERTIFICATE_START)[1]?.split(CERTIFICATE_END)[0] ?? '';
  const certificate = decodeCertificate(new Uint8Array(Buffer.from(base64, 'base64')));
  if (certificate !== undefined) return certificate;
  throw wrongFileError(given, 'a complete hearsay certificate', 'issue');
}

/** The prefix keeps a public key apart from a secret, which has the same size. */
export function publicKeyText(publicKey: Uint8Array): string {
  return `ed25519:${Buffer.from(publicKey).toString('base64url')}`;
}

export const PUBLIC_KEY_ADVICE = 'expected a public key as printed by `hearsay identity show`';

export function parsePublicKey(text: string): Uint8Array | undefined {
  const base64 = /^ed25519:([\w-]{43})$/.exec(text.trim())?.[1];
  return base64 === undefined ? undefined : new Uint8Array(Buffer.from(base64, 'base64url'));
}

function wrongFileError(given: string, what: string, command: string): UsageError {
  const advice = `use the file written by \`hearsay identity ${command}\``;
  return new UsageError('BAD_IDENTITY', `${placeOf(given)} is not ${what}: ${advice}`);
}
