/** What a write to the state or the map waits for. */
import {
  badArgument,
  checkCount,
  checkOptionNames,
  checkTimeout,
} from '../../../core/arguments.ts';

/** Options for how long `set` and `delete` on the state or map wait. */
export interface WriteOptions {
  /**
   * Waits until this many other members have the value, or a newer one, in memory. 0 doesn't wait.
   * Default for the map: one, as long as there is one. Default for the state: 0.
   */
  readonly replicas?: number | undefined;
  /**
   * Waits until the value is on this node's disk, so that it survives a power failure. Requires
   * `dataDir`. If the disk fails, the call rejects with DATA_DIR_UNUSABLE. Default: false.
   */
  readonly durable?: boolean | undefined;
  /**
   * How long to wait before rejecting with WRITE_TIMEOUT: 1 to 600,000 ms. A timeout doesn't undo
   * the write. Default: 5,000 with `replicas` or for the state, and otherwise 60,000.
   */
  readonly timeoutMs?: number | undefined;
}

/** Method of `cluster.state` or `cluster.map`. */
export type WriteMethod = `${'state' | 'map'}.${'set' | 'delete'}`;

/** @throws UsageError BAD_OPTION */
export function checkWriteOptions(
  what: WriteMethod,
  options: WriteOptions,
  hasDisk: boolean,
): void {
  checkOptionNames(what, options, ['replicas', 'durable', 'timeoutMs']);
  const { replicas = 0, durable = false, timeoutMs } = options;
  checkCount(`${what}: replicas`, replicas, 0);
  if (timeoutMs !== undefined) checkTimeout(what, timeoutMs);
  if (typeof durable !== 'boolean') throw badArgument(`${what}: durable`, 'expected true or false');
  if (durable && !hasDisk) {
    const text = 'this node does not persist data: pass a dataDir to joinCluster';
    throw badArgument(`${what}: durable`, text);
  }
}
