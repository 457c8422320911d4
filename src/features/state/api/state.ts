import type { StateEntry } from '../entries/entry.ts';
import type { ReadableEntry } from '../table/entry-table.ts';
import { toValue, type Content } from '../../kit/content.ts';
import { badArgument, checkText } from '../../../core/arguments.ts';
import { limitArguments } from '../../../membership/api/limit-arguments.ts';
import { checkDeletedKey, KeyValueView, type StateHandle } from './key-value-view.ts';
import type { WriteOptions } from './write-options.ts';
import type { Write, WriteWaits } from './write-waits.ts';
import { translateStateChange, type StateChange } from './changes.ts';

/**
 * One member's state: keys and values that only that member writes and all members can read.
 *
 * A dead member's state stays readable for a day (`tuning.departedStateMs`). A restarted member
 * starts with empty state unless it has a data directory.
 */
export class MemberState extends KeyValueView<StateChange, ReadableEntry<StateEntry>> {
  /** Name of the member. */
  readonly name: string;

  /** @internal */
  constructor(handle: StateHandle, name: string) {
    super(handle, {
      label: 'state',
      type: 'state-changed',
      value: (key) => handle.feature?.get(name, key),
      size: () => handle.feature?.entries(name).toArray().length ?? 0,
      entries: (prefix) => handle.feature?.entries(name, prefix) ?? [],
      toChange: ({ key, value, version }) =>
        translateStateChange({
          type: 'state-changed',
          name,
          key,
          value,
          before: undefined,
          version,
        }),
      includesChange: (change) => change.name === name,
    });
    this.name = name;
  }
}

/** Keys and values that only this node writes and all members can read: `cluster.state`. */
export class OwnState extends MemberState {
  readonly #handle: StateHandle;
  readonly #waits: WriteWaits;

  static {
    limitArguments(this.prototype, {
      rejects: { set: ['key', 'content', 'options'], delete: ['key', 'options'] },
    });
  }

  /** @internal */
  constructor(handle: StateHandle, waits: WriteWaits) {
    super(handle, handle.node.name);
    this.#waits = waits;
    this.#handle = handle;
  }

  /**
   * Sets a key. Other members receive it immediately, or by gossip in a large cluster. The value is
   * kept across `leave()` and `join()`, and across restarts if there's a data directory.
   *
   * @param key a string of 1 to 256 bytes
   * @param content JSON or a Uint8Array, at most 16 MiB (`tuning.valueBytesMax`)
   * @throws HearsayError NOT_RUNNING, KEY_UNUSABLE, VALUE_UNUSABLE, VALUE_TOO_LARGE, DATA_FULL
   */
  set(key: string, content: Content | object): void;
  /**
   * Sets a key, and resolves once it's replicated or saved to disk. May reject with WRITE_TIMEOUT.
   */
  set(key: string, content: Content | object, options: WriteOptions): Promise<void>;
  set(key: string, content: Content | object, options?: WriteOptions): void | Promise<void> {
    const prepare = (): Write => {
      checkText('state.set: key', key);
      const value = toValue(`state.set ${key}`, content);
      return (state, env) => {
        state.set(env, key, value);
        return true;
      };
    };
    if (options !== undefined) return this.#waits.write('state.set', key, options, prepare);
    this.#handle.command('state.set', prepare());
  }

  /**
   * Deletes a key. Returns false if it did not exist.
   *
   * @throws HearsayError NOT_RUNNING, or KEY_UNUSABLE, as for a pattern such as `online/*` that
   * matches other keys and isn't a key itself
   */
  delete(key: string): boolean;
  /**
   * Deletes a key, and waits until that's replicated or saved to disk. May reject with
   * WRITE_TIMEOUT.
   */
  delete(key: string, options: WriteOptions): Promise<boolean>;
  delete(key: string, options?: WriteOptions): boolean | Promise<boolean> {
    let hasExisted = false;
    const prepare = (): Write => {
      checkDeletedKey('state.delete', key, this);
      return (state, env) => {
        hasExisted = state.delete(env, key);
        return true;
      };
    };
    // An iterator's `forEach` passes a counter.
    if (typeof options === 'object')
      return this.#waits.write('state.delete', key, options, prepare, () => hasExisted);
    if (options !== undefined && typeof options !== 'number')
      throw badArgument('state.delete', 'expected options: delete each key separately');
    this.#handle.command('state.delete', prepare());
    return hasExisted;
  }
}
