/**
 * Warns if a program calls `process.exit()` right after it has sent something that has no
 * acknowledgement, such as a member's event, or without awaiting a write.
 */
import type { Cluster } from '../cluster/cluster.ts';
import type { Logger } from '../cluster/events/logger.ts';
import type { CallCounts } from '../membership/api/diagnostics.ts';
import { ExitListeners } from './exit-listeners.ts';

const onExit = new ExitListeners('exit');

export function warnOfEarlyExit(cluster: Cluster, calls: CallCounts, logger?: Logger): void {
  onExit.add(cluster, (code) => {
    // After a failure, the warning would distract from its cause.
    if (code !== 0) return;
    if (calls.openWrites === 0 && performance.now() - calls.lastWriteMs > SENDING_MS) return;
    if ([...cluster.members].every(({ name }) => name === cluster.name)) return;
    if (logger !== undefined) logger.warn(TEXT);
    // `emitWarning` would wait for a next tick.
    else process.emit('warning', Object.assign(new Error(TEXT), { name: 'HearsayWarning' }));
  });
}

const TEXT =
  'the process is exiting, so its last events, messages and writes may be lost: call ' +
  '`await cluster.leave()` before `process.exit()`';
/** A round of gossip, by which a write has usually reached another member. */
const SENDING_MS = 200;
