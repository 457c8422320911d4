import { connect } from 'node:net';
import { afterInput } from '../event-loop.ts';

/** True if a TCP port accepts a connection in time. The kernel does so for a busy process, too. */
export async function isListening(host: string, port: number, limitMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (isOpen: boolean): void => {
      cancel();
      socket.destroy();
      resolve(isOpen);
    };
    const socket = connect({ host, port }, () => end(true)).on('error', () => end(false));
    const cancel = afterInput(
      limitMs,
      () => end(false),
      () => 0,
    );
  });
}
