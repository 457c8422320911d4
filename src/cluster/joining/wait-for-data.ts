/** The last step of a join: the state and the map of the cluster arrive. */
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';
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
  let deadline = retry ? undefined : new JoinDeadline(platform, timeoutMs);
  try {
    const instance = await joined;
    if (instance.phase !== 'running') return;
    deadline ??= new JoinDeadline(platform, timeoutMs);
    await deadline.waitForData(instance, signal, onIncomplete);
  } finally {
    deadline?.cancel();
  }
}

/** Time limit for a join. The data of the cluster must arrive within the rest of it. */
class JoinDeadline {
  readonly #passed: Promise<'passed'>;
  readonly cancel: () => void;

  constructor(platform: Platform, timeoutMs: number) {
    let cancel = (): void => {};
    this.#passed = new Promise((resolve) => {
      cancel = platform.after(timeoutMs, () => resolve('passed'));
    });
    this.cancel = cancel;
  }

  /** Resolves when state and map of the cluster have arrived, at this deadline, or on abort. */
  async waitForData(
    instance: NodeInstance,
    signal: AbortSignalLike | undefined,
    onIncomplete: () => void,
  ): Promise<void> {
    let stopListening = (): void => {};
    const aborted = new Promise<'aborted'>((resolve) => {
      const abort = (): void => resolve('aborted');
      if (signal?.aborted === true) abort();
      signal?.addEventListener('abort', abort);
      stopListening = () => signal?.removeEventListener('abort', abort);
    });
    const result = await Promise.race([instance.synced, this.#passed, aborted]);
    stopListening();
    if (result !== undefined) onIncomplete();
  }
}
