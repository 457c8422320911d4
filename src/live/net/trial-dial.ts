import { connect, type TcpNetConnectOpts } from 'node:net';
import { TRIAL_DIAL_MS } from '../../core/transport/connection-rules.ts';
import { dialFailure } from './dial-failure.ts';

/**
 * Opens a bare TCP connection and closes it, see `Env.dial`. Node.js doesn't show the kernel's
 * acknowledgements, so an open connection can't tell whether the other machine is still there.
 */
export function trialDial(route: TcpNetConnectOpts, onAnswer: () => void): void {
  const socket = connect({ ...route, timeout: TRIAL_DIAL_MS }).unref();
  socket.on('timeout', () => socket.destroy());
  socket.on('connect', () => {
    socket.destroy();
    onAnswer();
  });
  socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
    if (dialFailure(code) !== 'lost') onAnswer();
  });
}
