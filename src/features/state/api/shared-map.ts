import type { MapEntry } from '../entry.ts';
import { HearsayError, UsageError } from '../../../core/index.ts';
import type { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import type { VisibleEntry } from '../large-values/available-values.ts';
import { fromValue, toValue, type Content } from '../../kit/content.ts';
import type { ClusterEventOf } from '../../../cluster/events/events.ts';
import type { InstanceManager } from '../../../cluster/instance-manager.ts';
import { checkText, KeyValueView } from './key-value-view.ts';
import { notRunningError } from '../../../cluster/node-instance.ts';
import type { HearsayEnv } from '../../../cluster/platform.ts';
import type { WriteOptions, WriteWaits } from './write-waits.ts';

/** Event: a key of the shared map has changed. */
export type MapChange = ClusterEventOf<'map-changed'>;

/**
 * Map that all members can read and write. The last write of a key wins.
 *
 * If two members write the same key at the same time, all members keep the same one of the two
 * values. There are no locks and no transactions. Members reject writes from a clock that is more
 * than five minutes ahead.
 *
 * @example
 * await cluster.map.set('leader', { name: 'api-1' });
 * cluster.map.get('leader');
 */
export class SharedMap extends KeyValueView<MapChange, VisibleEntry<MapEntry>> {
  readonly #node: InstanceManager;
  readonly #waits: WriteWaits;

  constructor(node: InstanceManager, waits: WriteWaits) {
    super(node, {
      label: 'map',
      type: 'map-changed',
      value: (key) => node.data?.mapGet(key),
      entries: () => node.data?.mapEntries() ?? [],
      toChange: ({ key, value, stamp }) => ({
        type: 'map-changed',
        key,
        value: fromValue(value),
        before: undefined,
        at: stamp.wallMs,
        by: stamp.by,
      }),
      includesChange: () => true,
    });
    this.#node = node;
    this.#waits = waits;
  }

  /**
   * Sets a key. Resolves when this node has applied the write, before other members have it. While
   * the node joins, this takes up to 3 s, because it first loads the map from another member.
   *
   * Rejects with NOT_RUNNING, KEY_UNUSABLE, VALUE_UNUSABLE, VALUE_TOO_LARGE, DATA_FULL, or
   * JOIN_TIMEOUT if the node has not joined within these 3 s. Then nothing has changed.
   *
   * @param key text of 1 to 256 bytes
   * @param content JSON or a Uint8Array, at most 16 MB (`tuning.valueBytesMax`)
   * @param options to wait for other members or the disk; the write stays after a WRITE_TIMEOUT
   */
  set(key: string, content: Content | object, options?: WriteOptions): Promise<void> {
    const write = async (): Promise<void> => this.#set(key, content);
    return this.#node.wrapPromise(
      options === undefined ? write() : this.#waits.write('map.set', key, options, write),
    );
  }

  /** Deletes a key, even if this node does not know it yet. Resolves and rejects like `set`. */
  delete(key: string, options?: WriteOptions): Promise<void> {
    const write = async (): Promise<void> => this.#delete(key);
    return this.#node.wrapPromise(
      typeof options === 'object' ? this.#waits.write('map.delete', key, options, write) : write(),
    );
  }

  async #set(key: string, content: Content | object): Promise<void> {
    checkText('map.set: key', key);
    const value = toValue(`map.set ${key}`, content);
    return this.#write('map.set', key, ({ data }, env) => data.mapSet(env, key, value));
  }

  async #delete(key: string): Promise<void> {
    checkText('map.delete: key', key);
    return this.#write('map.delete', key, ({ data }, env) => data.mapDelete(env, key));
  }

  /** Writes, and waits if the map is not loaded yet. */
  async #write(what: string, key: string, write: MapWrite): Promise<void> {
    const instance = this.#node.runningInstance(what);
    if (this.#node.command(what, write)) return;
    await new Promise<void>((resolve, reject) => {
      const stopListening = instance.listen((event) => {
        if (event.type === 'map-ready') {
          stopListening();
          if (event.dropped.includes(key)) reject(mapFullError(what, key));
          else resolve();
        } else if (event.type === 'map-unavailable') {
          stopListening();
          reject(notJoinedError(what));
        } else if (event.type === 'stopped' || event.type === 'failed') {
          stopListening();
          reject(notRunningError(what));
        }
      });
    });
  }
}

/** Returns false if the write waits for the event `map-ready`. */
type MapWrite = (protocol: HearsayProtocol, env: HearsayEnv) => boolean;

function notJoinedError(what: string): HearsayError {
  const text = `${what}: this node has not joined a cluster yet: no seed has answered: try again`;
  return new HearsayError('JOIN_TIMEOUT', text);
}

function mapFullError(what: string, key: string): UsageError {
  return new UsageError(
    'DATA_FULL',
    `${what}: the map is full, so ${key} was not written: delete other keys`,
  );
}
