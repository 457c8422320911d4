import type { StateEntry } from '../entry.ts';
import type { VisibleEntry } from '../large-values/available-values.ts';
import { fromValue, toValue, type Content } from '../../kit/content.ts';
import type { ClusterEventOf } from '../../../cluster/events/events.ts';
import type { InstanceManager } from '../../../cluster/instance-manager.ts';
import { checkText, KeyValueView } from './key-value-view.ts';
import type { WriteOptions, WriteWaits } from './write-waits.ts';

/** Event: a key of a member's state has changed. */
export type StateChange = ClusterEventOf<'state-changed'>;

/**
 * State of one member: keys and values that only this member writes and all members read.
 *
 * The state of a dead member stays readable until the member is forgotten. A restarted member
 * starts with an empty state, unless it has a data directory.
 */
export class MemberState extends KeyValueView<StateChange, VisibleEntry<StateEntry>> {
  /** Name of the member. */
  readonly name: string;

  constructor(node: InstanceManager, name: string) {
    super(node, {
      label: 'state',
      type: 'state-changed',
      value: (key) => node.data?.get(name, key),
      entries: () => node.data?.entries(name) ?? [],
      toChange: ({ key, value, version }) => ({
        type: 'state-changed',
        name,
        key,
        value: fromValue(value),
        before: undefined,
        version,
      }),
      includesChange: (change) => change.name === name,
    });
    this.name = name;
  }
}

/** State of this node. All members can read it. */
export class OwnState extends MemberState {
  readonly #node: InstanceManager;
  readonly #waits: WriteWaits;

  constructor(node: InstanceManager, name: string, waits: WriteWaits) {
    super(node, name);
    this.#waits = waits;
    this.#node = node;
  }

  /**
   * Sets a key. The other members get it within a few gossip intervals. The value is kept when this
   * object joins again, and across restarts if there is a data directory.
   *
   * @param key text of 1 to 256 bytes
   * @param content JSON or a Uint8Array, at most 16 MB (`tuning.valueBytesMax`)
   * @throws HearsayError NOT_RUNNING, KEY_UNUSABLE, VALUE_UNUSABLE, VALUE_TOO_LARGE, DATA_FULL
   */
  set(key: string, content: Content | object): void;
  /**
   * Sets a key, and resolves when other members or the disk have it. May reject with WRITE_TIMEOUT.
   */
  set(key: string, content: Content | object, options: WriteOptions): Promise<void>;
  set(key: string, content: Content | object, options?: WriteOptions): void | Promise<void> {
    if (options !== undefined) {
      return this.#node.wrapPromise(
        this.#waits.write('state.set', key, options, () => this.set(key, content)),
      );
    }
    checkText('state.set: key', key);
    const value = toValue(`state.set ${key}`, content);
    return this.#node.command('state.set', (protocol, env) => protocol.data.set(env, key, value));
  }

  /**
   * Deletes a key. Returns false if it did not exist.
   *
   * @throws HearsayError NOT_RUNNING, KEY_UNUSABLE
   */
  delete(key: string): boolean;
  /** Deletes a key, and waits like `set`. */
  delete(key: string, options: WriteOptions): Promise<boolean>;
  delete(key: string, options?: WriteOptions): boolean | Promise<boolean> {
    // `keys.forEach` passes an index.
    if (typeof options === 'object') {
      return this.#node.wrapPromise(
        this.#waits.write('state.delete', key, options, () => this.delete(key)),
      );
    }
    checkText('state.delete: key', key);
    return this.#node.command('state.delete', (protocol, env) => protocol.data.delete(env, key));
  }
}
