/**
 * Checks that an invalidation without `unconfirmed` leaves no stale value in any running process.
 * It is also the database of the application, whose values count the changes of their key.
 */
import type { AppProcess, Observed } from './app-process.ts';

/** A value of the database, in the shape of one version. */
export interface Row {
  readonly value: number;
  readonly version: number | null;
}

/** An invalidation without `unconfirmed`, and the value that the database had before the call. */
interface Complete {
  readonly value: number;
  readonly by: string;
  readonly atMs: number;
}

export class CacheChecker {
  readonly #observed: Observed;
  readonly #database = new Map<string, number>();
  readonly #complete = new Map<string, Complete>();

  constructor(observed: Observed) {
    this.#observed = observed;
  }

  /** Keys that were invalidated everywhere. */
  get keys(): Iterable<string> {
    return this.#complete.keys();
  }

  load({ version }: AppProcess, key: string): Row {
    return { value: this.#database.get(key) ?? 0, version: version ?? null };
  }

  /** Changes a key in the database. Returns its new value. */
  change(key: string): number {
    const value = (this.#database.get(key) ?? 0) + 1;
    this.#database.set(key, value);
    return value;
  }

  noteComplete({ name: by }: AppProcess, key: string, value: number): void {
    if (value < (this.#complete.get(key)?.value ?? 0)) return;
    this.#complete.set(key, { value, by, atMs: this.#observed.now() });
  }

  /** Compares a read with the invalidations that were complete when it began. */
  async checkRead(
    at: AppProcess,
    key: string,
    read: () => Promise<Row | undefined>,
  ): Promise<void> {
    const complete = this.#complete.get(key);
    const row = await read();
    if (row === undefined) return;
    const { value, version } = row;
    if (version !== (at.version ?? null)) {
      this.#observed.report(
        'other-version',
        at,
        `key "${key}" has a value from version ${version}`,
      );
    }
    if (complete === undefined || value >= complete.value) return;
    const when = `${complete.by} had invalidated it at ${Math.round(complete.atMs)} ms`;
    const text = `key "${key}" has value ${value}, although ${when} for value ${complete.value}`;
    this.#observed.report('stale-value', at, `${text}, and every member confirmed`);
  }
}
