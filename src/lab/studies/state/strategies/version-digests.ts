/**
 * Scuttlebutt (van Renesse et al., LADIS 2008) as in chitchat. Each node sends the latest known
 * version of each owner, and receives newer entries, as many as fit into the packet. Further rounds
 * send the rest. In pull mode only the initiator receives entries.
 */
import type { Random } from '../../../../core/index.ts';
import type { ReplicaEntry, Replica } from './replica.ts';
import { HEAD_BYTES, type SyncPeer, type ReconcileStrategy, type SyncMode } from './strategy.ts';
import { deltaBeyond, deltaBytes, digestOf } from './version-delta.ts';
import type { VersionCosts, VersionDigest } from './version-delta.ts';

export type DigestMessage =
  | { readonly type: 'syn'; readonly digest: VersionDigest }
  | {
      readonly type: 'syn-ack';
      /** Undefined in pull mode, because the initiator sends no entries. */
      readonly digest: VersionDigest | undefined;
      readonly entries: readonly ReplicaEntry[];
      readonly isWhole: boolean;
    }
  | { readonly type: 'ack'; readonly entries: readonly ReplicaEntry[] };

export interface DigestOptions extends VersionCosts {
  readonly packetBytesMax: number;
  /** If false, a digest that is larger than a packet is not sent. */
  readonly isDigestSplit: boolean;
}

export function versionDigests(options: DigestOptions): ReconcileStrategy<DigestMessage> {
  return {
    modes: ['pull', 'push-pull'],
    messageBytesMax: options.packetBytesMax,
    initiator: (replica, mode, random) => new DigestPeer(replica, mode, random, options),
    responder: (replica, mode, random) => new DigestPeer(replica, mode, random, options),
    sizeOf: (message) => HEAD_BYTES + bytesOf(message, options),
  };
}

function bytesOf(message: DigestMessage, options: DigestOptions): number {
  if (message.type === 'syn') return message.digest.size * options.digestBytes;
  const delta = deltaBytes(message.entries, options);
  if (message.type === 'ack') return delta;
  return 1 + delta + (message.digest?.size ?? 0) * options.digestBytes;
}

class DigestPeer implements SyncPeer<DigestMessage> {
  readonly #replica: Replica;
  readonly #mode: SyncMode;
  readonly #random: Random;
  readonly #options: DigestOptions;
  /** True if the last round did not send all entries. */
  #isIncomplete = false;

  constructor(replica: Replica, mode: SyncMode, random: Random, options: DigestOptions) {
    this.#replica = replica;
    this.#mode = mode;
    this.#random = random;
    this.#options = options;
  }

  start(): DigestMessage | undefined {
    const digest = digestOf(this.#replica);
    const { isDigestSplit, digestBytes, packetBytesMax } = this.#options;
    const isSent = isDigestSplit || HEAD_BYTES + digest.size * digestBytes <= packetBytesMax;
    return isSent ? { type: 'syn', digest } : undefined;
  }

  receive(message: DigestMessage): DigestMessage | undefined {
    switch (message.type) {
      case 'syn': {
        const digest = this.#mode === 'push-pull' ? digestOf(this.#replica) : undefined;
        const besides = 1 + (digest?.size ?? 0) * this.#options.digestBytes;
        return { type: 'syn-ack', digest, ...this.#delta(message.digest, besides) };
      }
      case 'syn-ack': {
        this.#replica.addAll(message.entries);
        const mine = message.digest === undefined ? undefined : this.#delta(message.digest, 0);
        this.#isIncomplete = !message.isWhole || mine?.isWhole === false;
        if (mine !== undefined && mine.entries.length > 0)
          return { type: 'ack', entries: mine.entries };
        return undefined;
      }
      case 'ack':
        this.#replica.addAll(message.entries);
        return undefined;
    }
  }

  nextRound(): DigestMessage | undefined {
    return this.#isIncomplete ? this.start() : undefined;
  }

  /** Uses the remaining space of the packet, or a new packet if less than half is left. */
  #delta(known: VersionDigest, besides: number): ReturnType<typeof deltaBeyond> {
    const { packetBytesMax } = this.#options;
    const left = packetBytesMax - HEAD_BYTES - besides;
    const room = left > packetBytesMax / 2 ? left : packetBytesMax;
    const first = this.#random.below(2 ** 32);
    return deltaBeyond(this.#replica, known, this.#options, room, first);
  }
}
