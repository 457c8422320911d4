import { ByteReader } from '../../../core/index.ts';
import { isKeyLength } from './encryption.ts';
import { struct, Struct } from './msgpack.ts';
import { SerfType } from './serf-messages.ts';
import type { ClusterSecrets } from './stream-decoder.ts';

/** More would not fit an answer. */
const KEYS_MAX = 16;

/** Keys of a member. Operators change them in the whole cluster with `serf keys`. */
export class SerfKeyring implements ClusterSecrets {
  readonly label: string;
  #keys: readonly Buffer[];

  constructor({ keys, label }: ClusterSecrets) {
    this.#keys = keys;
    this.label = label;
  }

  get keys(): readonly Buffer[] {
    return this.#keys;
  }

  /** Applies a query of `serf keys`. Returns the answer, or undefined for another query. */
  answer(query: string, payload: Uint8Array): Uint8Array | undefined {
    const change = Object.hasOwn(CHANGES, query) ? CHANGES[query] : undefined;
    if (change === undefined) return undefined;
    const key = Buffer.from(Struct.read(new ByteReader(payload, 1)).bytes('Key'));
    const result = this.#keys.length === 0 ? 'this member has no key' : change(this.#keys, key);
    if (typeof result !== 'string') this.#keys = result;
    const texts = this.#keys.map((one) => one.toString('base64'));
    const isList = query === LIST;
    return struct(SerfType.KeyAnswer, {
      Result: typeof result !== 'string',
      Message: typeof result === 'string' ? result : '',
      Keys: isList ? texts : null,
      PrimaryKey: isList ? (texts[0] ?? '') : '',
    });
  }
}

/** Returns the new keys, the one that encrypts first, or the reason of a refusal. */
type KeyChange = (keys: readonly Buffer[], key: Buffer) => readonly Buffer[] | string;

const LIST = '_serf_list-keys';

const CHANGES: Readonly<Record<string, KeyChange>> = {
  [LIST]: (keys) => keys,
  '_serf_install-key': (keys, key) => {
    if (!isKeyLength(key.length)) return 'a key must be 16, 24 or 32 bytes';
    if (keys.some((one) => one.equals(key))) return keys;
    return keys.length < KEYS_MAX ? [...keys, key] : 'this member has too many keys';
  },
  '_serf_use-key': (keys, key) =>
    keys.some((one) => one.equals(key))
      ? [key, ...keys.filter((one) => !one.equals(key))]
      : 'requested key is not in the keyring',
  '_serf_remove-key': (keys, key) =>
    keys[0]!.equals(key)
      ? 'cannot remove the primary key: switch to another key first'
      : keys.filter((one) => !one.equals(key)),
};
