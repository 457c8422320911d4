import type { MapEntry } from '../entries/entry.ts';
import { HearsayError, stoppedError, UsageError } from '../../../core/index.ts';
import { noteUnconfirmedWrite, withCaller } from '../../../membership/api/node-handle.ts';
import type { VisibleEntry } from '../large-values/available-values.ts';
import { toValue, type Content } from '../../kit/content.ts';
import { checkText } from '../../../core/arguments.ts';
import { checkOneKey } from '../../kit/redis-habits.ts';
import { LockedReads, type EnclosingLock } from './locked-reads.ts';
import { mapDoubtText } from './map-doubt-text.ts';
import { KeyValueView, type StateHandle } from './key-value-view.ts';
import type { WriteMethod, WriteOptions, WriteWaits } from './write-waits.ts';
import { fromHeld, type MapChange } from './changes.ts';

/**
 * A map that all members can read and write. The last write to a key wins.
 *
 * If two members write the same key concurrently, all members converge on one of the two values.
 * There are no transactions, and reads can be stale even under a lock. Members reject writes from a
 * node whose clock is more than five minutes ahead.
 *
 * Until `cluster.synced` resolves, reads throw MAP_UNAVAILABLE rather than report a missing key.
 *
 * @example
 * await cluster.map.set('leader', { name: 'api-1' });
 * cluster.map.get('leader');
 */
export class SharedMap extends KeyValueView<MapChange, VisibleEntry<MapEntry>> {
  readonly #handle: StateHandle;
  readonly #waits: WriteWaits;
  readonly #lockedReads: LockedReads;

  /** @internal */
  constructor(handle: StateHandle, waits: WriteWaits, enclosingLock: EnclosingLock) {
    super(handle, {
      label: 'map',
      type: 'map-changed',
      value: (key) => {
        this.#lockedReads.add(key);
        return settled(handle)?.mapGet(key);
      },
      entries: () => settled(handle)?.mapEntries() ?? [],
      // A watch also delivers the keys that arrive later.
      entriesSoFar: () => handle.feature?.mapEntries() ?? [],
      toChange: ({ key, value, stamp }) => ({
        type: 'map-changed',
        key,
        value: fromHeld(value),
        before: undefined,
        at: stamp.wallMs,
        by: stamp.by,
      }),
      includesChange: () => true,
    });
    this.#handle = handle;
    this.#waits = waits;
    this.#lockedReads = new LockedReads(handle.node, enclosingLock);
  }

  /**
   * Sets a key. Resolves when this node has applied the write, before other members have it. While
   * the node is joining, this can take up to 3 s, because it first loads the map from another
   * member.
   *
   * Rejects with NOT_RUNNING, KEY_UNUSABLE, VALUE_UNUSABLE, VALUE_TOO_LARGE, DATA_FULL, or
   * JOIN_TIMEOUT if the node has not joined within those 3 s. In all of these cases, nothing is
   * written.
   *
   * @param key a string of 1 to 256 bytes
   * @param content JSON or a Uint8Array, at most 16 MiB (`tuning.valueBytesMax`)
   * @param options waits for replication or a disk write; a WRITE_TIMEOUT doesn't undo the write
   */
  set(key: string, content: Content | object, options?: WriteOptions): Promise<void> {
    const write = (): Promise<void> | undefined => {
      checkText('map.set: key', key);
      const value = toValue(`map.set ${key}`, content);
      const isApplied = this.#handle.command('map.set', (state, env) =>
        state.mapSet(env, key, value),
      );
      return isApplied ? undefined : this.#untilApplied('map.set', key);
    };
    return this.#write('map.set', key, options, write);
  }

  /** Deletes a key, even if this node hasn't seen it yet. Resolves and rejects like `set`. */
  delete(key: string, options?: WriteOptions): Promise<void> {
    const write = (): Promise<void> | undefined => {
      checkText('map.delete: key', key);
      checkOneKey('map.delete', arguments);
      const isApplied = this.#handle.command('map.delete', (state, env) =>
        state.mapDelete(env, key),
      );
      return isApplied ? undefined : this.#untilApplied('map.delete', key);
    };
    // `keys.forEach` passes an index.
    return this.#write('map.delete', key, typeof options === 'object' ? options : undefined, write);
  }

  #write(
    what: WriteMethod,
    key: string,
    options: WriteOptions | undefined,
    write: () => Promise<void> | undefined,
  ): Promise<void> {
    const { node } = this.#handle;
    this.#lockedReads.checkWrite(what, key);
    if (options !== undefined) return this.#waits.write(what, key, options, write);
    noteUnconfirmedWrite(node);
    return node.wrapPromise(this.#writeAndYield(write));
  }

  async #writeAndYield(write: () => Promise<void> | undefined): Promise<void> {
    return write() ?? this.#handle.node.platform.yieldIfBusy?.();
  }

  /** Waits for a write that is delayed until the map is loaded. */
  #untilApplied(what: string, key: string): Promise<void> {
    const applied = new Promise<void>((resolve, reject) => {
      const types = ['map-ready', 'map-unavailable', 'instance-ended'] as const;
      const stopListening = this.#handle.events.on(types, (event) => {
        stopListening();
        if (event.type === 'instance-ended') reject(stoppedError(what));
        else if (event.type === 'map-unavailable') reject(notJoinedError(what));
        else if (event.dropped.includes(key)) reject(mapFullError(what, key));
        else resolve();
      });
    });
    return withCaller(applied);
  }
}

/** @throws HearsayError MAP_UNAVAILABLE */
function settled({ feature }: StateHandle): StateHandle['feature'] {
  const doubt = feature?.mapDoubt;
  if (doubt === undefined) return feature;
  const text = `the map cannot be read until cluster.synced resolves: ${mapDoubtText(doubt)}`;
  throw new HearsayError('MAP_UNAVAILABLE', text);
}

function notJoinedError(what: string): HearsayError {
  const text = `${what}: this node has not joined yet, because no seed has answered: try again`;
  return new HearsayError('JOIN_TIMEOUT', text);
}

function mapFullError(what: string, key: string): UsageError {
  return new UsageError(
    'DATA_FULL',
    `${what}: the map is full, so ${key} was not written: delete other keys`,
  );
}
