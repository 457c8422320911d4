import { isIP } from 'node:net';
import { HearsayError, parseHostPort, UsageError } from '../../core/index.ts';

export interface ListenAddress {
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
}

/**
 * Parses `IP:PORT`, or `PORT` for this machine only.
 *
 * @param usualPort for the example in the error message
 * @throws UsageError BAD_OPTION
 */
export function parseListenAddress(option: string, text: string, usualPort: number): ListenAddress {
  const given = /^[0-9]+$/.test(text) ? `${LOOPBACK}:${text}` : text;
  const { host, port } = parseHostPort(given.replace(/^localhost(?=:)/, LOOPBACK)) ?? {};
  if (host !== undefined && port !== undefined && isIP(host) !== 0) return { host, port };
  throw new UsageError(
    'BAD_OPTION',
    `${option}: expected a port such as ${usualPort}, or an IP address and port such as ` +
      `${LOOPBACK}:${usualPort}, not ${text}`,
  );
}

export function listenError(
  option: string,
  error: NodeJS.ErrnoException,
  { host, port }: ListenAddress,
): HearsayError {
  const code = error.code === 'EADDRINUSE' ? 'PORT_IN_USE' : 'ADDRESS_UNAVAILABLE';
  const why = code === 'PORT_IN_USE' ? 'another process is using it' : error.message;
  const text = `${option}: cannot listen on ${host}, port ${port}: ${why}: choose another address`;
  return new HearsayError(code, text, { cause: error });
}

const LOOPBACK = '127.0.0.1';
