/**
 * Mutual TLS 1.3 around streams. Each certificate of the authority is accepted, whatever host it
 * names, because members change their addresses.
 */
import { constants, X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import { UsageError } from '../../core/index.ts';
import { chainFault } from './certificate-chain.ts';
import { checkedSecureContext, nodeTls } from './secure-context.ts';

/** PEM texts. */
export interface TlsTexts {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/** Checked certificate, key and authorities of a node. */
export class StreamTls {
  /** End of the certificate's validity, in ms since 1970. */
  readonly expiresMs: number;
  readonly #secureContext: SecureContext;

  /** @throws UsageError BAD_OPTION */
  constructor(texts: TlsTexts) {
    let fault: string | undefined;
    try {
      // Without tickets no session is resumed, so each handshake checks the certificates.
      const secureOptions = constants.SSL_OP_NO_TICKET;
      this.#secureContext = checkedSecureContext({
        ...texts,
        minVersion: 'TLSv1.3',
        secureOptions,
      });
      fault = chainFault(texts.cert, texts.ca);
    } catch (cause) {
      const text = `tls: ${(cause as Error).message}: check the three files`;
      throw new UsageError('BAD_OPTION', text, { cause });
    }
    if (fault !== undefined) throw new UsageError('BAD_OPTION', `tls: ${fault}`);
    this.expiresMs = Date.parse(new X509Certificate(texts.cert).validTo);
  }

  /** Node.js sends written data only after it has verified the other certificate. */
  dial(host: string, port: number): TLSSocket {
    return nodeTls().connect({
      host,
      port,
      secureContext: this.#secureContext,
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
    });
  }

  /** The result needs a {@link TlsSession}, which verifies the other certificate. */
  accept(socket: Socket): TLSSocket {
    const { TLSSocket } = nodeTls();
    const options = { isServer: true, requestCert: true, rejectUnauthorized: true };
    return new TLSSocket(socket, { ...options, secureContext: this.#secureContext });
  }
}

/** `ssl` has the result of the verification, which only a `tls.Server` reads by itself. */
type VerifiedSocket = TLSSocket & { readonly ssl: { verifyError(): Error | null } };

/** TLS of one connection. */
export class TlsSession {
  readonly #tls: StreamTls;
  /** End of the other certificate. Undefined until it is verified. */
  #expiresMs: number | undefined;

  /** @param socket result of `dial` or `accept` */
  constructor(tls: StreamTls, socket: Socket) {
    this.#tls = tls;
    socket.once('secure', () => {
      if (socket.destroyed) return;
      const secured = socket as VerifiedSocket;
      const error = secured.ssl.verifyError();
      if (error) socket.destroy(error);
      else this.#expiresMs = Date.parse(secured.getPeerX509Certificate()?.validTo ?? '');
    });
  }

  get isVerified(): boolean {
    return this.#expiresMs !== undefined;
  }

  /** True if this node has other certificates by now, or the other certificate has expired. */
  isOutdated(current: StreamTls | undefined): boolean {
    return current !== this.#tls || Date.now() > (this.#expiresMs ?? Infinity);
  }

  /** Returns the reason to report for a connection that has closed before its first data. */
  failure(errorCode: string, isDialled: boolean): string | undefined {
    if (errorCode === 'CERT_HAS_EXPIRED') return 'tls-expired';
    if (errorCode === 'CERT_NOT_YET_VALID') return 'tls-not-yet-valid';
    if (this.isVerified) return isDialled ? 'tls-refused' : undefined;
    if (/CERT|SIGNATURE|^INVALID_/.test(errorCode)) return 'tls-untrusted';
    // A health check connects and closes without data.
    return isDialled || errorCode.startsWith('ERR_SSL_') ? 'tls-handshake' : undefined;
  }
}

/** True for the start of a TLS handshake (RFC 8446, 5.1). No frame has such a length. */
export function startsTls(bytes: Uint8Array): boolean {
  return bytes[0] === 22 && bytes[1] === 3 && bytes[2] === 1;
}
