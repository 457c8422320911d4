/** The checks of an agent's services: an HTTP request, a TCP connection, or a command. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { parseHostPort } from '../../core/index.ts';
import { loadHttp } from '../api/load-http.ts';
import { ShellCommand } from '../hooks/shell-command.ts';

/** Each rejects if its target is not healthy. The signal is aborted when the check is over. */
export const CHECKS = {
  /** Follows no redirect, so a check reaches only what the operator has named. */
  async http(target: string, signal: AbortSignal, timeoutMs: number, more = {}): Promise<void> {
    const url = new URL(target);
    const { get } = url.protocol === 'https:' ? await import('node:https') : loadHttp();
    const headers = { ...HEADERS, ...more };
    const request = get(url, { agent: false, headers }).on('error', () => {});
    const [response] = (await once(request, 'response', { signal }).catch((error: unknown) => {
      request.destroy();
      const isPlain = (error as NodeJS.ErrnoException).code === 'EPROTO';
      throw isPlain ? new Error('TLS failed: does this port need http://?') : error;
    })) as [IncomingMessage];
    discardBody(response, timeoutMs);
    const { statusCode = 0 } = response;
    if (statusCode < 200 || statusCode > 299) throw new Error(`HTTP status ${statusCode}`);
  },

  async tcp(target: string, signal: AbortSignal): Promise<void> {
    const { host, port } = parseHostPort(target)!;
    const socket = connect({ host, port });
    await once(socket, 'connect', { signal }).finally(() => socket.destroy());
  },

  async command(command: string, signal: AbortSignal, timeoutMs: number): Promise<void> {
    const shell = new ShellCommand({
      command,
      input: '',
      environment: {},
      isCheck: true,
      timeoutMs,
      outputBytesMax: OUTPUT_BYTES_MAX,
    });
    const stop = (): void => shell.stop();
    signal.addEventListener('abort', stop);
    await shell.output.finally(() => signal.removeEventListener('abort', stop));
  },
};

/** Reads the body after the check, because a server logs an error if it cannot write it. */
function discardBody(response: IncomingMessage, timeoutMs: number): void {
  const timer = setTimeout(() => response.destroy(), timeoutMs).unref();
  const socket = response.socket.unref();
  response.on('close', () => clearTimeout(timer));
  response.on('data', () => socket.bytesRead > BODY_BYTES_MAX && response.destroy());
}

/** Some firewalls and frameworks refuse a request without these. */
const HEADERS = { 'User-Agent': 'hearsay-health-check', Accept: '*/*' };
/** A body without an end must not keep the agent busy. */
const BODY_BYTES_MAX = 16 * 2 ** 20;
/** Enough for a page that `curl` prints. */
const OUTPUT_BYTES_MAX = 2 ** 20;
