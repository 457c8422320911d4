/** The last step of a join: the state and the map of the cluster arrive. */
import type { NodeInstance } from '../node-instance.ts';
import type { Platform } from '../platform.ts';
import type { JoinAttemptOptions } from './join-attempt.ts';

interface WaitOptions extends Pick<JoinAttemptOptions, 'timeoutMs' | 'retry' | 'signal'> {
  /** Called if the join resolves before the data has arrived. */
  readonly onIncomplete: () => void;
}

/** Without `retry`, joining and loading the data share the timeout. */
export async function waitForData(
  platform: Platform,
  joined: Promise<NodeInstance>,
  { timeoutMs, retry, signal, onIncomplete }: WaitOptions,
): Promise<void> {
  const { promise: givenUp, resolve } = Promise.withResolvers<'incomplete'>();
  const giveUp = (): void => resolve('incomplete');
  let stopTimer = retry ? undefined : platform.after(timeoutMs, giveUp);
  signal?.addEventListener('abort', giveUp);
  try {
    const instance = await joined;
    if (instance.phase !== 'running') return;
    stopTimer ??= platform.after(timeoutMs, giveUp);
    if ((await Promise.race([instance.loaded, givenUp])) !== undefined) onIncomplete();
  } finally {
    stopTimer?.();
    signal?.removeEventListener('abort', giveUp);
  }
}
