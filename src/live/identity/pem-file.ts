/** Reads keys, certificates and trust from a path or a text. Readers throw BAD_OPTION. */
import { UsageError } from '../../core/index.ts';
import { decodeText, plainLines, readSecretBytes } from '../files/text-file.ts';

/** Marks of the files that are easily confused. */
const PEM_KINDS = {
  'a hearsay certificate': /-----BEGIN HEARSAY CERTIFICATE-----/,
  'a TLS certificate': /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----/,
  'a private key': /-----BEGIN [A-Z ]*PRIVATE KEY-----/,
};
type PemKind = keyof typeof PEM_KINDS;

/** True if an option has the content of a PEM file or a trust file instead of its path. */
export function isPemText(given: string): boolean {
  return /-----BEGIN |\n|ed25519:[\w-]{43}/.test(given);
}

/** Names a file in a message. Never returns a text, because it can be a secret. */
export function placeOf(given: string): string {
  return isPemText(given) ? 'the text' : given;
}

export function pemKindOf(text: string): PemKind | undefined {
  return (Object.keys(PEM_KINDS) as PemKind[]).find((kind) => PEM_KINDS[kind].test(text));
}

/** Returns the content of a file, or the given text. */
export function contentOf(given: string): string {
  if (isPemText(given)) return plainLines(given);
  const bytes = readSecretBytes(given);
  // DER starts with a sequence, and has an object identifier.
  if (bytes[0] === 0x30 && bytes.includes(0x06)) {
    const advice =
      'convert it to PEM with `openssl x509 -inform der` or `openssl pkey -inform der`';
    throw new UsageError('BAD_OPTION', `${given} is in binary DER format: ${advice}`);
  }
  return plainLines(decodeText(bytes, given));
}

/** Refuses a file of another known kind. The caller's parser refuses all other content. */
export function readPem(given: string, wanted: PemKind): string {
  const text = contentOf(given);
  const found = PEM_KINDS[wanted].test(text) ? undefined : pemKindOf(text);
  if (found === undefined) return text.replaceAll(/^\s+|[^\S\n]+$/gm, '');
  const advice = 'check the path; two options may be swapped';
  throw new UsageError('BAD_OPTION', `${placeOf(given)} is ${found}, not ${wanted}: ${advice}`);
}
