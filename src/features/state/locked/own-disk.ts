/** This node's data directory, as far as a copy's promises depend on it. */
import type { Disk } from '../../kit/copy-record.ts';
import type { StateEnv } from '../wire/env.ts';

type Done = (env: StateEnv, isWritten: boolean) => void;

/** What the platform knows of data directories. */
export interface DiskHost {
  /** Undefined without a data directory. */
  readonly disk?: Disk | undefined;
  /** True if the cluster is on this machine, and that directory was deleted or emptied. */
  isDiskDeleted?(disk: Disk): boolean;
}

export class OwnDisk {
  host: DiskHost = {};
  readonly #flushes = new Map<number, Done>();
  #lastId = 0;

  get info(): Disk | undefined {
    return this.host.disk;
  }

  /**
   * Calls `done` once the records so far survive the process, or with `isDurable` a power failure.
   * The host serves many calls with one write. If it's far behind, `done` is never called.
   */
  flush(env: StateEnv, isDurable: boolean, done: Done): void {
    if (this.info === undefined) return done(env, true);
    if (this.#flushes.size >= FLUSHES_MAX) return;
    this.#flushes.set(++this.#lastId, done);
    env.emit({ type: 'flush-requested', id: this.#lastId, isDurable });
  }

  handleFlushed(env: StateEnv, id: number, isWritten: boolean): void {
    const done = this.#flushes.get(id);
    this.#flushes.delete(id);
    done?.(env, isWritten);
  }
}

/** A few attempts for each write that a leader has open. */
const FLUSHES_MAX = 16_384;
