import { MemberInterner } from '../members/member-interner.ts';
import type { Book, Crypto } from '../../core/index.ts';
import type { HearsayConfig } from './config.ts';
import { SIGNED_BYTES } from '../wire/identity-codec.ts';

/** The options that nodes of a cluster usually have in common. */
export type SharedConfig = Omit<
  HearsayConfig,
  'name' | 'tags' | 'seeds' | 'streams' | 'identity'
> & {
  /** Room for the signature of a stream message. `packetBytesMax` excludes it already. */
  readonly signedBytes: number;
};

/**
 * Data shared by all nodes of a process or simulation: interned member infos and configurations.
 */
export class ProcessSharedData {
  readonly book: Book;
  readonly crypto: Crypto;
  readonly interner = new MemberInterner();
  readonly #configs: SharedConfig[] = [];

  constructor(book: Book, crypto: Crypto) {
    this.book = book;
    this.crypto = crypto;
  }

  /** Returns one object for all nodes with equal options, to save memory and cache misses. */
  sharedConfigOf(config: HearsayConfig): SharedConfig {
    const {
      name: _name,
      tags: _tags,
      seeds: _seeds,
      streams: _streams,
      identity,
      ...options
    } = config;
    const signedBytes = identity === undefined ? 0 : SIGNED_BYTES;
    const packetBytesMax = options.packetBytesMax - signedBytes;
    const sharedConfig = { ...options, packetBytesMax, signedBytes };
    const known = this.#configs.find((other) => areEqual(other, sharedConfig));
    if (known !== undefined) return known;
    if (this.#configs.length < SHARED_CONFIGS_MAX) this.#configs.push(sharedConfig);
    return sharedConfig;
  }
}

function areEqual(a: SharedConfig, b: SharedConfig): boolean {
  return Object.entries(a).every(([option, value]) => b[option as keyof SharedConfig] === value);
}

const SHARED_CONFIGS_MAX = 16;
