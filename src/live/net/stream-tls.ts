/**
 * Mutual TLS 1.3 around streams. Each certificate of the authority is accepted, whatever host it
 * names, because members change their addresses.
 */
import { constants } from 'node:crypto';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import { UsageError } from '../../core/index.ts';
import { CertificateChain } from './certificate-chain.ts';
import { checkedSecureContext, nodeTls } from './secure-context.ts';
import { trialHandshake } from './trial-handshake.ts';

/** PEM-encoded strings. */
export interface TlsTexts {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/** A node's validated certificate, key and CAs. */
export class StreamTls {
  /** Earliest expiry of the certificate or a CA, in ms since 1970. */
  readonly expiresMs: number;
  readonly #secureContext: SecureContext;
  readonly #chain: CertificateChain;

  /** @throws UsageError BAD_OPTION */
  constructor({ cert, key, ca }: TlsTexts) {
    // Without tickets no session is resumed, so each handshake checks the certificates.
    const secureOptions = constants.SSL_OP_NO_TICKET;
    const options = { cert, key, ca, minVersion: 'TLSv1.3', secureOptions } as const;
    try {
      this.#secureContext = checkedSecureContext(options);
      this.#chain = new CertificateChain(cert, ca);
    } catch (cause) {
      const text = `tls: ${(cause as Error).message}: check the certificate, key and CA files`;
      throw new UsageError('BAD_OPTION', text, { cause });
    }
    this.expiresMs = this.#chain.expiresMs;
    this.checkPeriod(); // OpenSSL does not say which certificate it is.
    refuseIf(trialHandshake.faultOf(options));
  }

  /** Describes any certificate that has expired or isn't valid yet. */
  periodFault(): string | undefined {
    return this.#chain.periodFault();
  }

  /** @throws UsageError BAD_OPTION */
  checkPeriod(): void {
    refuseIf(this.periodFault());
  }

  /** Node.js holds back written data until it has verified the peer's certificate. */
  dial(route: TcpNetConnectOpts): TLSSocket {
    return nodeTls().connect({
      ...route,
      secureContext: this.#secureContext,
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
    });
  }

  /** The result needs a {@link TlsSession}, which verifies the peer's certificate. */
  accept(socket: Socket): TLSSocket {
    const { TLSSocket } = nodeTls();
    const options = { isServer: true, requestCert: true, rejectUnauthorized: true };
    return new TLSSocket(socket, { ...options, secureContext: this.#secureContext });
  }
}

function refuseIf(fault: string | undefined): void {
  if (fault !== undefined) throw new UsageError('BAD_OPTION', `tls: ${fault}`);
}

/** `ssl` has the result of the verification, which only a `tls.Server` reads by itself. */
type VerifiedSocket = TLSSocket & { readonly ssl: { verifyError(): Error | null } };

/** TLS of one connection. */
export class TlsSession {
  readonly #tls: StreamTls;
  /** End of the other certificate. Undefined until it is verified. */
  #expiresMs: number | undefined;
  #isChainRefused = false;
  /** The reason that OpenSSL gives for a failure. */
  detail: string | undefined;

  /** @param socket result of `dial` or `accept` */
  constructor(tls: StreamTls, socket: Socket) {
    this.#tls = tls;
    socket.once('secure', () => {
      const secured = socket as VerifiedSocket;
      // Node.js has destroyed a dialled socket already if the certificate is bad.
      const error = socket.destroyed ? undefined : secured.ssl.verifyError();
      this.#isChainRefused = Boolean(error ?? secured.authorizationError);
      if (error) socket.destroy(error);
      if (socket.destroyed) return;
      this.#expiresMs = Date.parse(secured.getPeerX509Certificate()?.validTo ?? '');
    });
    socket.once('error', ({ message, reason }: Error & { reason?: string }) => {
      this.detail = this.#isChainRefused ? message : reason;
    });
  }

  get isVerified(): boolean {
    return this.#expiresMs !== undefined;
  }

  /** True if this node has other certificates by now, or one of either side has expired. */
  isOutdated(current: StreamTls | undefined): boolean {
    return (
      current !== this.#tls ||
      Date.now() > Math.min(this.#expiresMs ?? Infinity, this.#tls.expiresMs)
    );
  }

  /** Returns the reason to report for a connection that has closed before its first data. */
  failure(errorCode: string, isDialled: boolean): string | undefined {
    if (errorCode === 'CERT_HAS_EXPIRED') return 'tls-expired';
    if (errorCode === 'CERT_NOT_YET_VALID') return 'tls-not-yet-valid';
    if (this.isVerified) return isDialled ? 'tls-refused' : undefined;
    if (this.#isChainRefused || /CERT|SIGNATURE/.test(errorCode)) return 'tls-untrusted';
    // A health check connects and closes without data.
    return isDialled || errorCode.startsWith('ERR_SSL_') ? 'tls-handshake' : undefined;
  }
}

/** True for the start of a TLS handshake (RFC 8446, 5.1). No frame has such a length. */
export function startsTls(bytes: Uint8Array): boolean {
  return bytes[0] === 22 && bytes[1] === 3 && bytes[2] === 1;
}
