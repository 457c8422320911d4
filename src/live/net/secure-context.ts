import { createPrivateKey, X509Certificate } from 'node:crypto';
import type * as Tls from 'node:tls';

/** Loads `node:tls` at its first use, because most nodes do not need it. */
export function nodeTls(): typeof Tls {
  return process.getBuiltinModule('node:tls');
}

interface PemOptions extends Tls.SecureContextOptions {
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly ca?: string | undefined;
}

/** Throws an error that names the wrong part, also for faults that Node.js ignores. */
export function checkedSecureContext(options: PemOptions): Tls.SecureContext {
  const { ca, cert, key } = options;
  parse(ca, (text) => new X509Certificate(text), 'the CA is not a PEM certificate');
  const own = parse(
    cert,
    (text) => new X509Certificate(text),
    'the certificate is not in PEM format',
  );
  const ownKey = parse(key, createPrivateKey, 'the key is not a PEM key without a passphrase');
  if (own && ownKey && !own.checkPrivateKey(ownKey)) {
    throw new Error('the key does not match the certificate');
  }
  return nodeTls().createSecureContext(options);
}

function parse<T>(
  text: string | undefined,
  read: (text: string) => T,
  fault: string,
): T | undefined {
  try {
    return text === undefined ? undefined : read(text);
  } catch (cause) {
    throw new Error(fault, { cause });
  }
}
