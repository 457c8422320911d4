/**
 * The sync of the hearsay design, without its packets and timers: a checksum, then coded symbols
 * until the initiator knows the difference, then the missing entries in both directions.
 *
 * The reply to the checksum has the first symbols. If symbols would cost more than all entries, all
 * entries are sent instead. In pull mode the initiator sends no entries.
 */
import { varintBytes, type Random } from '../../../../core/index.ts';
import { isSameChecksum } from '../../../../features/state/reconcile/reconciliation-set.ts';
import type { SetChecksum } from '../../../../features/state/reconcile/reconciliation-set.ts';
import {
  randomSaltKey,
  SALT_BYTES,
  type SaltKey,
} from '../../../../features/state/reconcile/salt.ts';
import { sizeOfSymbols, symbolCount } from '../../../../features/state/reconcile/symbols.ts';
import type { Symbols } from '../../../../features/state/reconcile/symbols.ts';
import { SymbolDecoder } from '../../../../features/state/reconcile/symbol-decoder.ts';
import { SymbolEncoder, SYMBOLS_MAX } from '../../../../features/state/reconcile/symbol-encoder.ts';
import {
  SYMBOLS_FIRST,
  symbolsWorthSending,
} from '../../../../features/state/reconcile/symbol-plan.ts';
import { CHECKSUM_BYTES } from './checksum-first.ts';
import type { ReplicaEntry, Replica } from './replica.ts';
import { COUNT_BYTES, HEAD_BYTES, smallFirst, WHOLE_MESSAGE_BYTES_MAX } from './strategy.ts';
import type { SyncPeer, ReconcileStrategy, SyncMode } from './strategy.ts';

export type RatelessMessage =
  | { readonly type: 'compare'; readonly checksum: SetChecksum }
  | { readonly type: 'same' }
  | {
      readonly type: 'symbols';
      /** Only with the first symbols. */
      readonly salt: SaltKey | undefined;
      /** Number of the sender's entries. */
      readonly held: number;
      readonly symbols: Symbols;
    }
  /** Requests the symbols up to this position. */
  | { readonly type: 'more'; readonly to: number }
  /** Requests the entries with these ids, and has those that the responder lacks. */
  | {
      readonly type: 'settle';
      readonly ids: readonly number[];
      readonly entries: readonly ReplicaEntry[];
    }
  /** All entries, because there are too many differences. */
  | { readonly type: 'state'; readonly entries: readonly ReplicaEntry[] }
  | { readonly type: 'facts'; readonly entries: readonly ReplicaEntry[] };

export interface RatelessOptions {
  /** Requests one symbol at a time, as if round trips cost nothing. Default false. */
  readonly isTripFree?: boolean;
}

export function rateless({
  isTripFree = false,
}: RatelessOptions = {}): ReconcileStrategy<RatelessMessage> {
  return {
    modes: ['pull', 'push-pull'],
    messageBytesMax: WHOLE_MESSAGE_BYTES_MAX,
    initiator: (replica, mode) => new RatelessInitiator(replica, mode, isTripFree),
    responder: (replica, _mode, random) =>
      new RatelessResponder(replica, random, isTripFree ? 1 : SYMBOLS_FIRST),
    sizeOf: (message) => HEAD_BYTES + bytesOf(message),
  };
}

function bytesOf(message: RatelessMessage): number {
  switch (message.type) {
    case 'same':
      return 0;
    case 'compare':
      return CHECKSUM_BYTES;
    case 'symbols': {
      const { salt, held, symbols } = message;
      const head = salt === undefined ? 0 : SALT_BYTES + varintBytes(held);
      return head + varintBytes(symbolCount(symbols)) + sizeOfSymbols(symbols, held);
    }
    case 'more':
      return varintBytes(message.to);
    case 'settle':
      return varintBytes(message.ids.length) + message.ids.length * ID_BYTES + COUNT_BYTES;
    case 'state':
    case 'facts':
      return COUNT_BYTES;
  }
}

const ID_BYTES = 4;
/** Symbols of 26 bytes that fit into one message. */
const SYMBOLS_PER_MESSAGE_MAX = Math.floor(WHOLE_MESSAGE_BYTES_MAX / 26);

class RatelessInitiator implements SyncPeer<RatelessMessage> {
  readonly #replica: Replica;
  readonly #mode: SyncMode;
  readonly #isTripFree: boolean;
  #decoder: SymbolDecoder | undefined;

  constructor(replica: Replica, mode: SyncMode, isTripFree: boolean) {
    this.#replica = replica;
    this.#mode = mode;
    this.#isTripFree = isTripFree;
  }

  start(): RatelessMessage {
    return { type: 'compare', checksum: this.#replica.set.checksum };
  }

  receive(message: RatelessMessage): RatelessMessage | undefined {
    if (message.type === 'facts') this.#replica.addAll(message.entries);
    if (message.type !== 'symbols') return undefined;
    const { bytes, set } = this.#replica;
    if (message.salt !== undefined) {
      this.#decoder ??= new SymbolDecoder(set, message.salt, symbolsWorthSending(bytes));
    }
    const decoder = this.#decoder;
    switch (decoder?.addSymbols(message.symbols)) {
      case 'more':
        return { type: 'more', to: this.#isTripFree ? decoder.taken + 1 : decoder.symbolsWanted };
      case 'done': {
        const { onlyHere, onlyThereIds: ids } = decoder.difference!;
        const entries = this.#mode === 'pull' ? [] : onlyHere.map((slot) => this.#replica.at(slot));
        return { type: 'settle', ids, entries: smallFirst(entries) };
      }
      case 'exhausted':
        return { type: 'state', entries: this.#mode === 'pull' ? [] : this.#replica.all().slice() };
      case 'invalid':
      case undefined:
        return undefined;
    }
  }
}

class RatelessResponder implements SyncPeer<RatelessMessage> {
  readonly #replica: Replica;
  readonly #random: Random;
  readonly #firstSymbols: number;
  #encoder: SymbolEncoder | undefined;

  constructor(replica: Replica, random: Random, firstSymbols: number) {
    this.#replica = replica;
    this.#random = random;
    this.#firstSymbols = firstSymbols;
  }

  start(): RatelessMessage {
    return { type: 'compare', checksum: this.#replica.set.checksum };
  }

  receive(message: RatelessMessage): RatelessMessage | undefined {
    const replica = this.#replica;
    switch (message.type) {
      case 'compare': {
        if (isSameChecksum(message.checksum, replica.set.checksum)) return { type: 'same' };
        const saltKey = randomSaltKey(this.#random);
        this.#encoder = new SymbolEncoder(replica.set, saltKey);
        return this.#symbols(0, this.#firstSymbols, saltKey);
      }
      case 'more': {
        const made = this.#encoder?.made ?? 0;
        const to = Math.min(message.to, made + SYMBOLS_PER_MESSAGE_MAX);
        return to > made && made < SYMBOLS_MAX ? this.#symbols(made, to) : undefined;
      }
      case 'settle': {
        const requested = this.#encoder?.slotsOf(message.ids).map((slot) => replica.at(slot)) ?? [];
        replica.addAll(message.entries);
        return requested.length === 0
          ? undefined
          : { type: 'facts', entries: smallFirst(requested) };
      }
      case 'state': {
        const lacking = replica.entriesNotIn(message.entries);
        replica.addAll(message.entries);
        return { type: 'facts', entries: smallFirst(lacking) };
      }
      case 'same':
      case 'symbols':
      case 'facts':
        return undefined;
    }
  }

  #symbols(from: number, to: number, salt?: SaltKey): RatelessMessage | undefined {
    if (this.#encoder === undefined) return undefined;
    const symbols = this.#encoder.symbols(from, to);
    return { type: 'symbols', salt, held: this.#encoder.setSize, symbols };
  }
}
