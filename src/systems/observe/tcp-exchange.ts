import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { addAbortSignal } from 'node:stream';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { HearsayError, type HostPort } from '../../core/index.ts';
import { nodeTls } from '../../live/net/secure-context.ts';
import { codeOf } from '../../live/net/error-code.ts';

export interface ExchangeOptions {
  /** Encrypts the connection. */
  readonly tls?: ConnectionOptions | undefined;
  /** Closes the connection, also while it opens. */
  readonly signal?: AbortSignal | undefined;
  /** IP of this machine from which the connection leaves. Default: that of the route. */
  readonly from?: string | undefined;
  /** Ends the error about a node that accepts the connection, but does not answer. */
  readonly question?: string;
}

/** The node has closed the connection before the end of its answer. */
export class ClosedError extends HearsayError {}

/**
 * Exchange over one TCP connection with a node of another system. The deadline covers the whole
 * exchange, so a node that accepts connections and stays silent, or sends slowly, costs no more.
 */
export class TcpExchange {
  readonly #socket: Socket;
  readonly #place: string;
  readonly #deadline: NodeJS.Timeout;
  readonly #question: string;
  #isInHandshake = false;
  /** Bytes after those of the last `read`. */
  #unread: Buffer = Buffer.alloc(0);

  private constructor(socket: Socket, place: string, question: string, timeoutMs: number) {
    this.#socket = socket;
    this.#place = place;
    this.#question = question;
    this.#deadline = setTimeout(() => {
      const why = this.#isInHandshake
        ? '. If it does not use TLS, leave out `tls`'
        : `: ${question}`;
      const text = `${place} did not answer within ${timeoutMs} ms${socket.connecting ? '' : why}`;
      socket.destroy(new HearsayError('NO_ANSWER', text));
    }, timeoutMs);
    socket.on('error', () => {}); // The reads report it.
  }

  /** @throws HearsayError NO_ANSWER, or WRONG_KEY for a certificate */
  static async open(
    { host, port }: HostPort,
    timeoutMs: number,
    { tls, signal, from, question = 'does it speak this protocol?' }: ExchangeOptions = {},
  ): Promise<TcpExchange> {
    const source = from === undefined ? {} : { localAddress: from, family: isIP(from) };
    const to = { host, port, noDelay: true, ...source };
    // Node.js sends no name by itself, but a proxy needs it to find the node (SNI).
    const named = isIP(host) === 0 ? { servername: host.replace(/\.$/, '') } : {};
    const socket = tls === undefined ? connect(to) : nodeTls().connect({ ...named, ...tls, ...to });
    if (signal !== undefined) addAbortSignal(signal, socket);
    const exchange = new TcpExchange(socket, placeText(to), question, timeoutMs);
    try {
      exchange.#isInHandshake = tls !== undefined;
      await once(socket, tls === undefined ? 'connect' : 'secureConnect');
      exchange.#isInHandshake = false;
      return exchange;
    } catch (error) {
      exchange.close();
      throw exchange.#failure(error);
    }
  }

  write(bytes: Uint8Array): void {
    this.#socket.write(bytes);
  }

  /**
   * Reads exactly `length` bytes. Check a length from the network before you pass it.
   *
   * @throws HearsayError NO_ANSWER
   */
  async read(length: number): Promise<Buffer> {
    const parts = [this.#unread];
    for (let count = this.#unread.length; count < length; count += parts.at(-1)!.length) {
      const part = await this.#nextPart();
      if (part === undefined) throw this.closedError();
      parts.push(part);
    }
    const bytes = parts.length === 1 ? this.#unread : Buffer.concat(parts);
    this.#unread = bytes.subarray(length);
    return bytes.subarray(0, length);
  }

  /** Reads the next bytes, at least one. Returns undefined at the end of the stream. */
  async readSome(): Promise<Buffer | undefined> {
    const bytes = this.#unread;
    this.#unread = Buffer.alloc(0);
    return bytes.length > 0 ? bytes : this.#nextPart();
  }

  /** IP address of this machine, as the node sees it without address translation. */
  get localAddress(): string {
    return this.#socket.localAddress ?? '';
  }

  /** Ends the deadline, for a connection that serves several exchanges. */
  keepOpen(): void {
    clearTimeout(this.#deadline);
  }

  close(): void {
    clearTimeout(this.#deadline);
    this.#socket.destroy();
  }

  /**
   * Takes everything from the socket. If some bytes stayed there, it would report them again and
   * again, and never receive more.
   */
  async #nextPart(): Promise<Buffer | undefined> {
    const socket = this.#socket;
    for (;;) {
      const bytes = socket.read() as Buffer | null;
      if (bytes !== null) return bytes;
      const { readableEnded, destroyed, errored } = socket;
      if (readableEnded || (destroyed && errored === null)) return undefined;
      if (errored !== null) throw this.#failure(errored);
      await this.#nextEvent();
    }
  }

  async #nextEvent(): Promise<void> {
    const settled = new AbortController();
    const { signal } = settled;
    try {
      const names = ['readable', 'end', 'close'];
      await Promise.race(names.map((name) => once(this.#socket, name, { signal })));
    } catch (error) {
      throw this.#failure(error);
    } finally {
      settled.abort();
    }
  }

  /** Returns the error for a node that has closed the connection too early. */
  closedError(cause?: unknown): HearsayError {
    const text = `${this.#place} closed the connection: ${this.#question}`;
    return new ClosedError('NO_ANSWER', text, { cause });
  }

  #failure(error: unknown): HearsayError {
    if (error instanceof HearsayError) return error;
    const wrongTls = tlsFailure(this.#place, error);
    if (wrongTls !== undefined) return wrongTls;
    const code = codeOf(error);
    if (code === 'ECONNRESET' || code === 'EPIPE') return this.closedError(error);
    const why = DIAL_FAILURES.get(code) ?? `cannot be reached (${code})`;
    return new HearsayError('NO_ANSWER', `${this.#place} ${why}`, { cause: error });
  }
}

const DIAL_FAILURES: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'refuses connections'],
  ['ENOTFOUND', 'could not be resolved: check the host name'],
  ['EAI_AGAIN', 'could not be resolved: the DNS server is not responding'],
]);

export function placeText({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Says what to do about an error of TLS. Returns undefined for other errors. */
function tlsFailure(place: string, cause: unknown): HearsayError | undefined {
  const code = codeOf(cause);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = namesOf((cause as { readonly cert?: PeerCertificate }).cert);
    const advice = 'pass this name as `tls.servername`';
    const text = `the certificate from ${place} was issued for ${names}: ${advice}`;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    const advice = 'renew it, or correct the system clock';
    const text = `the certificate from ${place} is expired or not yet valid (${code}): ${advice}`;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  if (code.endsWith('UNRECOGNIZED_NAME')) {
    const text = `${place} rejected the server name: pass the right one as \`tls.servername\``;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  if (/^ERR_SSL_.*ALERT/.test(code)) {
    const advice = 'pass a certificate from its CA as `tls.cert`, and its key as `tls.key`';
    return new HearsayError('WRONG_KEY', `${place} rejected the TLS handshake: ${advice}`, {
      cause,
    });
  }
  if (code.startsWith('ERR_SSL_')) {
    const advice = 'if it does not use TLS, leave out `tls`';
    return new HearsayError('BAD_ANSWER', `${place} sent an invalid TLS response: ${advice}`, {
      cause,
    });
  }
  if (/CERT|SIGNATURE/.test(code)) {
    const advice = 'pass its CA as `tls.ca`';
    const text = `the certificate from ${place} is not trusted (${code}): ${advice}`;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  return undefined;
}

function namesOf(certificate: PeerCertificate | undefined): string {
  return certificate?.subjectaltname ?? [certificate?.subject.CN].flat().join(', ');
}
