import { UsageError } from '../errors.ts';

/** A change of the key needs two. */
export const KEYS_MAX = 8;

export interface RingKey {
  /** Key ID on the wire: 1 … 255, derived from the key. 0: {@link NO_ENCRYPTION}. */
  readonly id: number;
  /** Human-readable ID. It's derived from the key, but doesn't reveal it. */
  readonly fingerprint: string;
}

/** Stands for no encryption, so that encryption begins and ends like a change of key. */
export const NO_ENCRYPTION = { id: 0, fingerprint: 'none', material: undefined } as const;

/** Query that each node answers with the fingerprints of its keys. The first key encrypts. */
export const KEYS_QUERY = 'hearsay:keys';

/** A key in a keyring, without its secret. */
export interface ListedKey {
  readonly fingerprint: string;
  /** True if this node encrypts with the key. */
  readonly used: boolean;
}

/**
 * Keys of a node. One encrypts, all decrypt.
 *
 * To change the key of a running cluster, add the new key on all nodes, then use it on all nodes,
 * then remove the old one on all nodes. Two keys of a ring must have different ids. One pair in 255
 * has the same, and `add` refuses the second key.
 */
export class Keyring<K extends RingKey> {
  #keys: readonly K[];
  #current: K;

  /** Encrypts with the first key. @throws UsageError BAD_KEY */
  constructor(keys: readonly [K, ...K[]]) {
    this.#current = keys[0];
    this.#keys = [];
    for (const key of keys) this.add(key);
  }

  /** Key for encryption. */
  get current(): K {
    return this.#current;
  }

  find(id: number): K | undefined {
    return this.#keys.find((key) => key.id === id);
  }

  /** The key for encryption first. */
  fingerprints(): string[] {
    return [...new Set([this.#current, ...this.#keys])].map(({ fingerprint }) => fingerprint);
  }

  list(): ListedKey[] {
    return this.#keys.map((key) => ({
      fingerprint: key.fingerprint,
      used: key === this.#current,
    }));
  }

  /**
   * Adds a key for decryption. Returns false if it was there already. @throws UsageError BAD_KEY
   */
  add(key: K): boolean {
    const known = this.find(key.id);
    if (known?.fingerprint === key.fingerprint) return false;
    if (known !== undefined) {
      throw new UsageError(
        'BAD_KEY',
        `key ${key.fingerprint} has the same id as key ${known.fingerprint}: generate a new key`,
      );
    }
    if (this.#keys.length >= KEYS_MAX) {
      throw new UsageError('BAD_KEY', `the keyring already has ${KEYS_MAX} keys: remove one first`);
    }
    this.#keys = [...this.#keys, key];
    return true;
  }

  /** Encrypts with this key from now on. @throws UsageError BAD_KEY */
  use(fingerprint: string): void {
    this.#current = this.#requireKey(fingerprint);
  }

  /** Removes a key that is not in use. @throws UsageError BAD_KEY */
  remove(fingerprint: string): K {
    const key = this.#requireKey(fingerprint);
    if (key === this.#current) {
      throw new UsageError('BAD_KEY', `key ${fingerprint} is in use: switch to another key first`);
    }
    this.#keys = this.#keys.filter((other) => other !== key);
    return key;
  }

  /**
   * Replaces all keys. The first one encrypts. Returns the removed keys.
   *
   * @throws UsageError BAD_KEY, and nothing changes
   */
  replaceAll(keys: readonly [K, ...K[]]): K[] {
    const before = this.#keys;
    const next = new Keyring(keys);
    const findIn = (ring: readonly K[], key: K): K | undefined =>
      ring.find(({ fingerprint }) => fingerprint === key.fingerprint);
    // Keeps the objects of known keys, because senders are cached by them.
    this.#keys = next.#keys.map((key) => findIn(before, key) ?? key);
    this.#current = findIn(this.#keys, next.#current) ?? next.#current;
    return before.filter((key) => findIn(next.#keys, key) === undefined);
  }

  #requireKey(fingerprint: string): K {
    const key = this.#keys.find((candidate) => candidate.fingerprint === fingerprint);
    if (key !== undefined) return key;
    const fingerprints = this.#keys.map((candidate) => candidate.fingerprint).join(', ');
    throw new UsageError(
      'BAD_KEY',
      `this node has no key ${fingerprint}: choose one of ${fingerprints}`,
    );
  }
}
