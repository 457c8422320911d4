/** The last step of a join: the state and the map of the cluster arrive. */
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Platform } from '../platform.ts';
import type { Logger } from '../events/logger.ts';
import { checkSilentSeeds } from './check-silent-seeds.ts';
import type { JoinAttemptOptions } from './join-attempt.ts';

/** Without `retry`, joining and loading the data share the timeout. */
export async function waitForData(
  platform: Platform,
  joined: Promise<NodeInstance>,
  {
    timeoutMs,
    retry,
    signal,
    logger,
  }: Pick<JoinAttemptOptions, 'timeoutMs' | 'retry' | 'signal' | 'logger'>,
): Promise<void> {
  let deadline = retry ? undefined : new JoinDeadline(platform, timeoutMs);
  try {
    const instance = await joined;
    if (instance.phase !== 'running') return;
    checkSilentSeeds(platform, instance);
    deadline ??= new JoinDeadline(platform, timeoutMs);
    await deadline.waitForData(instance, signal, logger);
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

  /** Resolves when state and map of the cluster have arrived, or at this deadline. */
  async waitForData(
    instance: NodeInstance,
    signal: AbortSignalLike | undefined,
    logger: Logger,
  ): Promise<void> {
    if (signal?.aborted === true) return;
    let stopListening = (): void => {};
    const aborted = new Promise<void>((resolve) => {
      const abort = (): void => resolve();
      signal?.addEventListener('abort', abort);
      stopListening = () => signal?.removeEventListener('abort', abort);
    });
    const result = await Promise.race([instance.synced, this.#passed, aborted]);
    stopListening();
    if (result !== 'passed') return;
    const [seed] = instance.protocol.silentSeeds;
    const cause = seed === undefined ? '' : `, because ${seed} does not answer`;
    logger.warn(
      `joined, but the state and map of the cluster are still arriving${cause}: ` +
        'await cluster.synced before you write defaults for missing keys',
    );
  }
}
