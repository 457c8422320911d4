import type { Keyring, ListedKey } from '../blocks/security/keyring.ts';
import { parseKey, parseKeys, type NodeKey } from '../net/index.ts';

/** An id has one byte. */
const KEY_IDS = 256;

/**
 * Encryption keys of a node. They stay when it leaves and joins again. `none` stands for no
 * encryption, so a running cluster can begin to encrypt: add a key, use it, and remove `none`.
 *
 * Methods throw BAD_KEY if the node does not have the key.
 */
export class Keys {
  /** Secret file that a rotation rewrites. */
  file: string | undefined;
  readonly #ring: Keyring<NodeKey>;
  readonly #onRemoved: (fingerprint: string) => void;

  /** @param onRemoved closes the connections that use the key */
  constructor(ring: Keyring<NodeKey>, onRemoved: (fingerprint: string) => void) {
    this.#ring = ring;
    this.#onRemoved = onRemoved;
  }

  list(): ListedKey[] {
    return this.#ring.list();
  }

  /** Returns the keys as `replaceAll` takes them. */
  secrets(): string[] {
    const all = Array.from({ length: KEY_IDS }, (_, id) => this.#ring.find(id) ?? []).flat();
    const keys = [...new Set([this.#ring.current, ...all])];
    return keys.map((key) => key.material?.export().toString('base64') ?? key.fingerprint);
  }

  /**
   * Adds a key for decryption, or `none`. Returns its fingerprint.
   *
   * @throws UsageError BAD_SECRET, BAD_KEY
   */
  add(secret: string): string {
    const key = parseKey(secret);
    this.#ring.add(key);
    return key.fingerprint;
  }

  /** Encrypts with this key from now on. */
  use(fingerprint: string): void {
    this.#ring.use(fingerprint);
  }

  /** Removes a key and closes the connections that use it. */
  remove(fingerprint: string): void {
    this.#ring.remove(fingerprint);
    this.#onRemoved(fingerprint);
  }

  /**
   * Replaces all keys. The first one encrypts.
   *
   * @throws UsageError BAD_SECRET, BAD_KEY, and nothing changes
   */
  replaceAll(secrets: string | readonly string[]): void {
    const removed = this.#ring.replaceAll(parseKeys(secrets));
    for (const { fingerprint } of removed) this.#onRemoved(fingerprint);
  }
}
