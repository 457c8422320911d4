/**
 * Warns if a program calls `process.exit()` right after a write. With Redis, an awaited write has
 * arrived. Here it is only on its way.
 */
import type { Cluster } from '../cluster/cluster.ts';
import type { Logger } from '../cluster/events/logger.ts';
import type { CallCounts } from '../membership/api/diagnostics.ts';

/** All nodes share one listener, because Node.js warns of more than ten. */
const checks = new Set<() => void>();

export function warnOfEarlyExit(cluster: Cluster, calls: CallCounts, logger?: Logger): void {
  const check = (): void => {
    if (performance.now() - calls.lastWriteMs > SENDING_MS) return;
    if ([...cluster.members].every(({ name }) => name === cluster.name)) return;
    if (logger !== undefined) logger.warn(TEXT);
    // `emitWarning` would wait for a next tick.
    else process.emit('warning', Object.assign(new Error(TEXT), { name: 'HearsayWarning' }));
  };
  cluster.on('joined', () => {
    checks.add(check);
    process.off('exit', checkAll).on('exit', checkAll);
  });
  cluster.on('closed', () => {
    checks.delete(check);
    if (checks.size === 0) process.off('exit', checkAll);
  });
}

/** After a failure, the warning would distract from its cause. */
function checkAll(code: number): void {
  if (code === 0) for (const check of checks) check();
}

const TEXT =
  'the process exits, so its last events, messages and writes may be lost: ' +
  'call `await cluster.leave()` before `process.exit()`';
/** A round of gossip, by which a write has usually reached another member. */
const SENDING_MS = 200;
