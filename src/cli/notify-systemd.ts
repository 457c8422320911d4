import { execFile } from 'node:child_process';
import type { Logger } from '../cluster/events/logger.ts';

/**
 * Reports to systemd that a service with `Type=notify` is ready. Uses the program of systemd,
 * because Node.js cannot open its kind of socket.
 */
export function notifySystemd(logger: Logger): void {
  if (process.env['NOTIFY_SOCKET'] === undefined) return;
  execFile('systemd-notify', ['--ready'], (error) => {
    if (error !== null) logger.warn(`systemd does not learn that it is ready: ${error.message}`);
  });
}
