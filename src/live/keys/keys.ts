import { isDeepStrictEqual } from 'node:util';
import type { Keyring, ListedKey } from '../../core/transport/keyring.ts';
import { parseKey, parseKeys, type NodeKey } from '../net/secret.ts';
import { isRegularFile, readSecretFile, writeSecretFile } from './secret-file.ts';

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
  /** Keys of the options or the file, as last read or saved. Commands do not change them. */
  #configured: readonly string[];
  readonly #ring: Keyring<NodeKey>;
  readonly #onRemoved: (fingerprint: string) => void;

  /** @param onRemoved closes the connections that use the key */
  constructor(ring: Keyring<NodeKey>, onRemoved: (fingerprint: string) => void) {
    this.#ring = ring;
    this.#onRemoved = onRemoved;
    this.#configured = this.secrets();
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

  /** True if the options or the file had these keys when they were last read or saved. */
  isConfigured(secrets: readonly string[]): boolean {
    return areSameKeys(secrets, this.#configured);
  }

  /**
   * Uses the keys of the options or the file, if they have changed there. Returns true if this node
   * has other keys afterwards.
   */
  configure(secrets: readonly string[]): boolean {
    if (this.isConfigured(secrets)) return false;
    const before = this.secrets();
    this.replaceAll(secrets);
    this.#configured = secrets;
    return !areSameKeys(secrets, before);
  }

  /** Writes the file. Throws if it cannot. */
  save(secrets: readonly string[]): void {
    writeSecretFile(this.file ?? '', secrets);
    this.#configured = secrets;
  }

  /** Skips a pipe and a deleted file. Throws like `readSecretFile`. */
  readFileAgain(): void {
    if (this.file === undefined || !isRegularFile(this.file)) return;
    this.configure(readSecretFile('secretFile', this.file));
  }
}

/** Only the place of the first key matters. */
function areSameKeys(some: readonly string[], others: readonly string[]): boolean {
  return some[0] === others[0] && isDeepStrictEqual(new Set(some), new Set(others));
}
