/**
 * Lets the process of a guest end by itself. The sockets and timers of a guest do not keep it
 * alive, but each open call does. When nothing is left to do, the guest leaves.
 */
import type { Cluster } from '../cluster/cluster.ts';
import { undeliveredText } from '../cluster/events/log-event.ts';
import { ExitListeners } from './exit-listeners.ts';

let openCalls = 0;
let anchor: NodeJS.Timeout | undefined;
const beforeExit = new ExitListeners('beforeExit');

/** Keeps the process alive until the promise has settled. */
export function keepProcessFor<T>(promise: Promise<T>): Promise<T> {
  if (openCalls++ === 0) (anchor ??= setInterval(() => {}, HOUR_MS)).ref();
  return promise.finally(() => {
    if (--openCalls === 0) anchor?.unref();
  });
}

/** Leaving hands the events and writes of the guest over. `warn` gets those that nobody took. */
export function leaveBeforeExit(
  cluster: Cluster,
  hasMissing: () => boolean,
  warn: (text: string) => void,
): void {
  const leave = async (): Promise<void> => {
    const advice = hasMissing()
      ? 'run it again once the application is responding'
      : 'check that the application is running in the same cluster';
    const { undelivered } = await cluster.leave();
    if (undelivered === undefined || undelivered.events + undelivered.map.length === 0) return;
    const lost = undeliveredText({ ...undelivered, state: [], tags: false });
    warn(`this guest has finished, but ${lost}: ${advice}`);
  };
  beforeExit.add(cluster, () => void leave());
}

/** The timer only has to exist, so any long interval serves. */
const HOUR_MS = 3_600_000;
