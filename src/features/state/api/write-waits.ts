/** Waits until a write to the state or the map is on other members, or on disk. */
import { HearsayError, stoppedError } from '../../../core/index.ts';
import { withCaller } from '../../../membership/api/node-handle.ts';
import {
  badArgument,
  checkCount,
  checkOptionNames,
  checkTimeout,
} from '../../../core/arguments.ts';
import type { StateHandle } from './key-value-view.ts';

/** Options that make `set` and `delete` on the state or map wait until the write is stored. */
export interface WriteOptions {
  /** Waits until this many other members have the value, or a newer one, in memory. Default: 0. */
  readonly replicas?: number | undefined;
  /**
   * Waits until the value is on this node's disk. Requires `dataDir`. If the disk fails, the call
   * rejects with DATA_DIR_UNUSABLE. Default: false.
   */
  readonly durable?: boolean | undefined;
  /**
   * How long to wait before rejecting with WRITE_TIMEOUT: 1 to 600,000 ms. A timeout doesn't undo
   * the write. Default: 5,000.
   */
  readonly timeoutMs?: number | undefined;
}

/** Method of `cluster.state` or `cluster.map`. */
export type WriteMethod = `${'state' | 'map'}.${'set' | 'delete'}`;

interface WaitingWrite {
  readonly handleReplicas: (replicas: number) => void;
  readonly handleEnd: () => void;
}

interface Progress {
  /** False while a write to the map waits for the first sync. */
  isApplied: boolean;
  replicas: number;
  /** Ends the requests for confirmation. */
  stop: (() => void) | undefined;
}

export class WriteWaits {
  readonly #handle: StateHandle;
  readonly #waiting = new Map<number, WaitingWrite>();

  constructor(handle: StateHandle) {
    this.#handle = handle;
    handle.events.on('write-confirmed', ({ id, replicas }) => {
      this.#waiting.get(id)?.handleReplicas(replicas);
    });
    handle.events.on('instance-ended', () => {
      for (const { handleEnd } of this.#waiting.values()) handleEnd();
    });
  }

  /** Checks the options, calls `write` at once, and waits. */
  write<R>(
    what: WriteMethod,
    key: string,
    options: WriteOptions,
    write: () => R | Promise<R>,
  ): Promise<R> {
    const written = this.#write(what, key, options, write).then(async (result) => {
      await this.#handle.node.platform.yieldIfBusy?.();
      return result;
    });
    return this.#handle.node.wrapPromise(withCaller(written));
  }

  async #write<R>(
    what: WriteMethod,
    key: string,
    options: WriteOptions,
    write: () => R | Promise<R>,
  ): Promise<R> {
    const { replicas, durable, timeoutMs } = this.#check(what, options);
    const { platform } = this.#handle.node;
    const progress: Progress = { isApplied: false, replicas: 0, stop: undefined };
    let stopTimer = (): void => {};
    const expired = new Promise<never>((_resolve, reject) => {
      stopTimer = platform.after(timeoutMs, () => {
        const text = `${missingText(progress, replicas)} within ${timeoutMs} ms`;
        reject(
          new HearsayError(
            'WRITE_TIMEOUT',
            `${what} ${key}: ${text}; the write will still be replicated`,
          ),
        );
      });
    });
    try {
      const result = await Promise.race([write(), expired]);
      progress.isApplied = true;
      const replicated = this.#replicate(what, key, replicas, progress);
      const saved = durable ? platform.syncDisk?.() : undefined;
      await Promise.race([Promise.all([replicated, saved]), expired]);
      return result;
    } finally {
      stopTimer();
      progress.stop?.();
    }
  }

  #replicate(what: WriteMethod, key: string, wanted: number, progress: Progress): Promise<void> {
    return new Promise((resolve, reject) => {
      if (wanted === 0) return resolve();
      const { replicaWaits } = this.#handle.feature!;
      const type = what.startsWith('map') ? 'map' : 'state';
      const id = this.#handle.command(what, (_, env) => replicaWaits.start(env, type, key, wanted));
      if (id === undefined) return resolve();
      this.#waiting.set(id, {
        handleReplicas: (count) => {
          progress.replicas = count;
          if (count >= wanted) resolve();
        },
        handleEnd: () => reject(stoppedError(what)),
      });
      progress.stop = () => {
        this.#waiting.delete(id);
        replicaWaits.cancel(id);
      };
    });
  }

  #check(
    what: string,
    options: WriteOptions,
  ): { replicas: number; durable: boolean; timeoutMs: number } {
    checkOptionNames(what, options, ['replicas', 'durable', 'timeoutMs']);
    const { replicas = 0, durable = false, timeoutMs = TIMEOUT_MS } = options;
    checkCount(`${what}: replicas`, replicas, 0);
    checkTimeout(what, timeoutMs);
    if (typeof durable !== 'boolean')
      throw badArgument(`${what}: durable`, 'expected true or false');
    if (durable && this.#handle.node.platform.syncDisk === undefined) {
      throw badArgument(
        `${what}: durable`,
        'this node does not persist data: pass a dataDir to joinCluster',
      );
    }
    return { replicas, durable, timeoutMs };
  }
}

function missingText({ isApplied, replicas }: Progress, wanted: number): string {
  if (!isApplied) return 'this node did not load the map';
  if (replicas < wanted) return `only ${replicas} of ${wanted} other members confirmed`;
  return 'the disk write did not complete';
}

const TIMEOUT_MS = 5000;
