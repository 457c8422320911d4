/** The state of all members, which holds their services, and the crowd's side of a state sync. */
import { createHash } from 'node:crypto';
import type { HearsayMessage } from '../../../src/cluster/protocol/features.ts';
import { ByteWriter, Xoshiro128 } from '../../../src/core/index.ts';
import { entryBytes, writeEntry } from '../../../src/features/state/wire/codec.ts';
import type { StateEntry } from '../../../src/features/state/entries/entry.ts';
import {
  isSameChecksum,
  ReconciliationSet,
} from '../../../src/features/state/reconcile/reconciliation-set.ts';
import { randomSaltKey } from '../../../src/features/state/reconcile/salt.ts';
import { SymbolEncoder } from '../../../src/features/state/reconcile/symbol-encoder.ts';
import { SYMBOLS_FIRST } from '../../../src/features/state/reconcile/symbol-plan.ts';
import { paginate, type Exchange } from './wire.ts';

export class States {
  readonly #set = new ReconciliationSet<StateEntry>();
  readonly #owners = new Map<string, { version: number; slots: Map<string, number> }>();
  /** The last comparison between each real node and member. */
  readonly #encoders = new Map<string, SymbolEncoder>();
  readonly #random = new Xoshiro128(0, 'crowd');

  write(owner: string, key: string, json: unknown): StateEntry {
    const own = this.#owners.get(owner) ?? { version: 0, slots: new Map<string, number>() };
    this.#owners.set(owner, own);
    const value = { kind: 'json', bytes: Buffer.from(JSON.stringify(json)) } as const;
    const entry = { type: 'state', owner, key, version: ++own.version, value, ageMs: 0 } as const;
    const writer = new ByteWriter(256);
    writeEntry(entry, writer);
    const digest = createHash('sha256').update(writer.view()).digest().subarray(0, 16);
    if (own.slots.has(key)) this.#set.remove(own.slots.get(key)!);
    own.slots.set(key, this.#set.add(digest, entry));
    return entry;
  }

  forget(owner: string): void {
    for (const slot of this.#owners.get(owner)?.slots.values() ?? []) this.#set.remove(slot);
    this.#owners.delete(owner);
  }

  handle(message: HearsayMessage, { from, member, reply, stream }: Exchange): void {
    const session = from.nodeId + member.nodeId;
    if (message.type === 'data-compare') {
      if (isSameChecksum(message.checksum, this.#set.checksum))
        return reply({ ...message, type: 'data-agree', mapStatus: 'whole' });
      const encoder = new SymbolEncoder(this.#set, randomSaltKey(this.#random));
      this.#encoders.set(session, encoder);
      stream(symbolsOf(encoder, SYMBOLS_FIRST));
    } else if (message.type === 'data-ask') {
      const encoder = this.#encoders.get(session);
      if (encoder === undefined) return;
      if (message.symbolsEnd === 0) this.#pages(encoder.slotsOf(message.ids)).forEach(stream);
      else if (message.symbolsEnd > encoder.made) stream(symbolsOf(encoder, message.symbolsEnd));
    } else if (message.type === 'data-page' && message.last && message.wantsReply) {
      this.#pages(Array.from({ length: this.#set.slotsEnd }, (_, slot) => slot)).forEach(stream);
    }
  }

  #pages(slots: readonly number[]): HearsayMessage[] {
    const all = slots.flatMap((slot) => this.#set.at(slot) ?? []);
    return paginate(all, entryBytes, 'stream', (entries, last) => {
      return { type: 'data-page', entries, last, wantsReply: false, mapStatus: 'whole' };
    });
  }
}

function symbolsOf(encoder: SymbolEncoder, end: number): HearsayMessage {
  const { made, salt, setSize: entryCount } = encoder;
  const symbols = encoder.symbols(made, Math.min(end, made + SYMBOLS_PER_MESSAGE));
  return { type: 'data-symbols', mapStatus: 'whole', salt: salt.key, entryCount, symbols };
}

/** As many as fit in a stream message. */
const SYMBOLS_PER_MESSAGE = 2200;
