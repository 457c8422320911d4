/** The checks of an agent's services: an HTTP request, a TCP connection, or a command. */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';
import { parseHostPort } from '../../core/index.ts';
import { ShellCommand } from '../hooks/shell-command.ts';

/** Each rejects if its target is not healthy. The signal is aborted when the check is over. */
export const CHECKS = {
  /** Reads no body and follows no redirect, so a check reaches only what the operator has named. */
  async http(target: string, signal: AbortSignal): Promise<void> {
    const url = new URL(target);
    const send = url.protocol === 'https:' ? (await import('node:https')).get : get;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      send(url, { agent: false, signal }, resolve).on('error', (error: NodeJS.ErrnoException) =>
        reject(
          error.code === 'EPROTO' ? new Error('TLS failed: does this port need http://?') : error,
        ),
      );
    });
    const { statusCode = 0 } = response.destroy();
    if (statusCode < 200 || statusCode > 299) throw new Error(`HTTP status ${statusCode}`);
  },

  async tcp(target: string, signal: AbortSignal): Promise<void> {
    const { host, port } = parseHostPort(target)!;
    const socket = connect({ host, port });
    await once(socket, 'connect', { signal }).finally(() => socket.destroy());
  },

  async command(command: string, signal: AbortSignal): Promise<void> {
    const limits = { timeoutMs: TIMEOUT_MS_MAX, outputBytesMax: OUTPUT_BYTES_MAX };
    const shell = new ShellCommand({
      command,
      input: '',
      environment: {},
      mergesOutputs: true,
      ...limits,
    });
    const stop = (): void => shell.stop();
    signal.addEventListener('abort', stop);
    await shell.output.finally(() => signal.removeEventListener('abort', stop));
  },
};

/** Enough for a page that `curl` prints. */
const OUTPUT_BYTES_MAX = 2 ** 20;
