import { connect } from 'node:net';
import { ipOf, portOf, type Address } from '../../core/index.ts';
import type { PortResult } from '../../membership/discovery/report.ts';
import { afterInput } from '../event-loop.ts';

/**
 * Reports whether a TCP port accepts a connection in time, and later how that connection ends. The
 * kernel accepts for a blocked process, too. One connection stays open, because many would fill the
 * backlog of such a process. Returns a function that stops this.
 */
export function watchPort(
  address: Address,
  limitMs: number,
  report: (result: PortResult) => void,
  localAddress?: string,
): () => void {
  let ending: PortResult = 'silent';
  const stop = (): void => {
    cancel();
    socket.off('close', end).destroy();
  };
  const end = (): void => {
    stop();
    report(ending);
  };
  const socket = connect(
    { host: ipOf(address), port: portOf(address), ...(localAddress && { localAddress }) },
    () => {
      cancel();
      socket.setKeepAlive(true, KEEP_ALIVE_MS).unref();
      ending = 'refused';
      report('open');
    },
  );
  socket.on('close', end).on('error', ({ code }: NodeJS.ErrnoException) => {
    ending = code === 'ECONNREFUSED' || code === 'ECONNRESET' ? 'refused' : 'silent';
  });
  socket.resume();
  const cancel = afterInput(limitMs, end, () => 0);
  return stop;
}

/** The kernel notices a machine without power about ten seconds after this silence. */
const KEEP_ALIVE_MS = 5000;
