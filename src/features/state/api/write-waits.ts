/** Waits until a write to the state or the map is on other members, or on disk. */
import { HearsayError, notRunningError } from '../../../core/index.ts';
import { withCaller } from '../../../membership/api/node-handle.ts';
import {
  badArgument,
  checkCount,
  checkOptionNames,
  checkTimeout,
} from '../../../core/arguments.ts';
import type { StateHandle } from './key-value-view.ts';

export interface WriteOptions {
  /** Waits until this many other members have the value, or a newer one, in memory. Default: 0. */
  readonly replicas?: number | undefined;
  /** Waits until the value is on the disk of this node. Needs `dataDir`. Default: false. */
  readonly durable?: boolean | undefined;
  /** Time limit for both: 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
}

/** Method of `cluster.state` or `cluster.map`. */
export type WriteMethod = `${'state' | 'map'}.${'set' | 'delete'}`;

interface WaitingWrite {
  readonly handleReplicas: (replicas: number) => void;
  readonly handleEnd: () => void;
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
    return this.#handle.node.wrapPromise(withCaller(this.#write(what, key, options, write)));
  }

  async #write<R>(
    what: WriteMethod,
    key: string,
    options: WriteOptions,
    write: () => R | Promise<R>,
  ): Promise<R> {
    const { replicas, durable, timeoutMs } = this.#check(what, options);
    const result = await write();
    let confirmed = 0;
    const cleanUps: (() => void)[] = [];
    const replicated = new Promise<void>((resolve, reject) => {
      if (replicas === 0) return resolve();
      const { replicaWaits } = this.#handle.feature!;
      const type = what.startsWith('map') ? 'map' : 'state';
      const id = this.#handle.command(what, (_, env) =>
        replicaWaits.start(env, type, key, replicas),
      );
      if (id === undefined) return resolve();
      this.#waiting.set(id, {
        handleReplicas: (count) => {
          confirmed = count;
          if (count >= replicas) resolve();
        },
        handleEnd: () => reject(notRunningError(what)),
      });
      cleanUps.push(
        () => this.#waiting.delete(id),
        () => replicaWaits.cancel(id),
      );
    });
    const timeout = new Promise<never>((_resolve, reject) => {
      const expire = (): void => {
        const missing =
          confirmed < replicas
            ? `only ${confirmed} of ${replicas} other members have`
            : 'the disk has not';
        const text = `${missing} confirmed within ${timeoutMs} ms: the write still spreads`;
        reject(new HearsayError('WRITE_TIMEOUT', `${what} ${key}: ${text}`));
      };
      cleanUps.push(this.#handle.node.platform.after(timeoutMs, expire));
    });
    try {
      const saved = durable ? this.#handle.node.platform.syncDisk?.() : undefined;
      await Promise.race([Promise.all([replicated, saved]), timeout]);
      return result;
    } finally {
      for (const cleanUp of cleanUps) cleanUp();
    }
  }

  #check(
    what: string,
    options: WriteOptions,
  ): { replicas: number; durable: boolean; timeoutMs: number } {
    checkOptionNames(what, options, ['replicas', 'durable', 'timeoutMs']);
    const { replicas = 0, durable = false, timeoutMs = TIMEOUT_MS } = options;
    checkCount(`${what}: replicas`, replicas, 0);
    checkTimeout(what, timeoutMs);
    if (typeof durable !== 'boolean') throw badArgument(`${what}: durable`, 'give true or false');
    if (durable && this.#handle.node.platform.syncDisk === undefined) {
      throw badArgument(`${what}: durable`, 'this node saves nothing: give joinCluster a dataDir');
    }
    return { replicas, durable, timeoutMs };
  }
}

const TIMEOUT_MS = 5000;
