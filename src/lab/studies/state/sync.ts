/**
 * Cost to sync the entries of two nodes, by strategy.
 *
 * Each node lacks some entries of the other. An entry has an owner and a version. A node always
 * lacks the latest versions of an owner, and only one of the nodes lacks entries of the same owner,
 * because version digests could not tell other differences. Messages arrive at once and in order.
 */
import { entryDigest } from '../../../features/state/reconcile/reconciliation-set.ts';
import { symbolCount } from '../../../features/state/reconcile/symbols.ts';
import { checksumFirst } from './strategies/checksum-first.ts';
import { fullState } from './strategies/full-state.ts';
import { rateless } from './strategies/rateless.ts';
import { Replica, type ReplicaEntry } from './strategies/replica.ts';
import { threeWay } from './strategies/three-way.ts';
import { versionDigests } from './strategies/version-digests.ts';
import type { SyncPeer, ReconcileStrategy, SyncMessage, SyncMode } from './strategies/strategy.ts';
import { ENVELOPE_BYTES, PACKET_BYTES_MAX, UsageError, Xoshiro128 } from '../../../core/index.ts';
import { pureCrypto } from '../../../sim/sha256.ts';

/** The strategies, and two systems that use one of them with their own message sizes. */
export const SYNC_STRATEGIES = [
  'full',
  'checksum',
  'digest',
  'three-way',
  'rateless',
  'memberlist',
  'chitchat',
] as const;
export type SyncStrategy = (typeof SYNC_STRATEGIES)[number];

/** Entries of the two nodes. */
export interface SyncLoad {
  /** Entries per node. With an odd number of differences, one node has one fewer. */
  readonly facts: number;
  /** Entries that only one node has, split evenly between the two; at most 2 · `facts`. */
  readonly differences: number;
  /** Number of owners; default 100. */
  readonly owners?: number | undefined;
  readonly seed: number;
}

/** How the two nodes sync. */
export interface SyncWay {
  readonly strategy: SyncStrategy;
  /** Default push-pull. Some strategies do not support every mode. */
  readonly mode?: SyncMode | undefined;
  /**
   * Only for 'rateless': sends one symbol at a time, as if round trips cost nothing. Default false.
   */
  readonly isTripFree?: boolean | undefined;
}

export interface SyncResult {
  readonly strategy: SyncStrategy;
  readonly mode: SyncMode;
  readonly facts: number;
  readonly differences: number;
  readonly owners: number;
  readonly seed: number;
  /**
   * Bytes sent in both directions, including envelopes, without the first copy of each missing
   * entry.
   */
  readonly bytes: number;
  /** Bytes of the first copies of the missing entries. */
  readonly factBytes: number;
  readonly messages: number;
  /** Number of times that the initiator waited for a reply. */
  readonly roundTrips: number;
  readonly symbols: number;
  /** True if both nodes have the same entries at the end. */
  readonly complete: boolean;
}

/** Bytes of an entry on the wire: 86 for key and value, the rest for owner and version. */
export const SYNC_FACT_BYTES = 100;

const OWNERS_DEFAULT = 100;

/** A nodeId and a version. */
const OWN_COSTS = {
  digestBytes: 11,
  ownerBytes: 11,
  factBytes: 0,
  packetBytesMax: PACKET_BYTES_MAX,
  isDigestSplit: true,
};

/**
 * chitchat 0.13 with names of ten characters: 51 B for a digest, 44 B before the values of a node,
 * 14 B around a key and value, one datagram of at most 65,507 B. Taken from its source code.
 */
const CHITCHAT_COSTS = {
  digestBytes: 51,
  ownerBytes: 44,
  factBytes: 0,
  packetBytesMax: 65_507,
  isDigestSplit: false,
};

/** Cassandra: an IPv4 endpoint, generation and version; the state's head with its heartbeat. */
export const CASSANDRA_COSTS = { digestBytes: 15, ownerBytes: 27, factBytes: 0 };

/** memberlist 0.7 sends each member as a MessagePack map of 78 B and its metadata, here 86 B. */
const MEMBERLIST_ENTRY_BYTES = 78 + 86 - SYNC_FACT_BYTES;

/** Creates the entries once, for runs with several strategies. */
export class SyncTrial {
  readonly #load: SyncLoad;
  readonly #both: readonly ReplicaEntry[];
  readonly #onlyHere: readonly ReplicaEntry[];
  readonly #onlyThere: readonly ReplicaEntry[];

  constructor(load: SyncLoad) {
    const { facts, differences, owners = OWNERS_DEFAULT, seed } = load;
    if (differences > 2 * facts) {
      throw new UsageError('BAD_OPTION', 'differences: expected at most twice the number of facts');
    }
    if (owners < 2) throw new UsageError('BAD_OPTION', 'owners: expected at least 2');
    this.#load = load;
    const onlyHere = Math.floor(differences / 2);
    const onlyThere = differences - onlyHere;
    const random = new Xoshiro128(seed, 'sync-facts');
    const makeFact = factMaker();
    this.#both = Array.from({ length: facts - onlyThere }, (_, i) => makeFact(i % owners));
    // Only this node has the latest entries of the first half of the owners, the other node those
    // of the rest.
    const half = Math.floor(owners / 2);
    this.#onlyHere = Array.from({ length: onlyHere }, () => makeFact(random.below(half)));
    this.#onlyThere = Array.from({ length: onlyThere }, () =>
      makeFact(half + random.below(owners - half)),
    );
  }

  /** Runs one sync. `timed` can measure the time of the session. */
  run(way: SyncWay, timed: Timed = (session) => session()): SyncResult {
    switch (way.strategy) {
      case 'full':
        return this.#drive(fullState(), way, timed);
      case 'memberlist':
        return this.#drive(fullState({ entryBytes: MEMBERLIST_ENTRY_BYTES }), way, timed);
      case 'checksum':
        return this.#drive(checksumFirst(), way, timed);
      case 'digest':
        return this.#drive(versionDigests(OWN_COSTS), way, timed);
      case 'chitchat':
        return this.#drive(versionDigests(CHITCHAT_COSTS), way, timed);
      case 'three-way':
        return this.#drive(threeWay(CASSANDRA_COSTS), way, timed);
      case 'rateless':
        return this.#drive(rateless({ isTripFree: way.isTripFree === true }), way, timed);
    }
  }

  #drive<M extends SyncMessage>(
    strategy: ReconcileStrategy<M>,
    way: SyncWay,
    timed: Timed,
  ): SyncResult {
    const { seed, facts, differences, owners = OWNERS_DEFAULT } = this.#load;
    const { strategy: name, mode = 'push-pull' } = way;
    if (!strategy.modes.includes(mode)) {
      throw new UsageError(
        'BAD_OPTION',
        `${name} does not support ${mode}, only ${strategy.modes.join(' and ')}`,
      );
    }
    const random = new Xoshiro128(seed, 'sync');
    const here = strategy.initiator(new Replica([...this.#both, ...this.#onlyHere]), mode, random);
    const there = strategy.responder(
      new Replica([...this.#both, ...this.#onlyThere]),
      mode,
      random,
    );
    let sent: readonly Sent<M>[] = [];
    timed(() => (sent = runSession(here, there)));

    const lackedHere = new Set(this.#onlyThere);
    const lackedThere = new Set(this.#onlyHere);
    let bytes = 0;
    let factBytes = 0;
    for (const { message, isAnswer } of sent) {
      const lacked = isAnswer ? lackedHere : lackedThere;
      let body = strategy.sizeOf(message);
      for (const fact of message.entries ?? []) {
        body += fact.bytes;
        if (lacked.delete(fact)) factBytes += fact.bytes;
      }
      bytes += body + ENVELOPE_BYTES * Math.ceil(body / strategy.messageBytesMax);
    }
    return {
      strategy: name,
      mode,
      facts,
      differences,
      owners,
      seed,
      bytes: bytes - factBytes,
      factBytes,
      messages: sent.length,
      roundTrips: sent.filter(({ isAnswer }) => isAnswer).length,
      symbols: sent.reduce((sum, { message }) => sum + symbolsIn(message), 0),
      complete: lackedHere.size + lackedThere.size === 0,
    };
  }
}

/** Calls `session` once. */
type Timed = (session: () => void) => void;

interface Sent<M> {
  readonly message: M;
  /** True if the responder sent it. */
  readonly isAnswer: boolean;
}

/** Runs until neither node has another message. */
function runSession<M>(here: SyncPeer<M>, there: SyncPeer<M>): Sent<M>[] {
  const sent: Sent<M>[] = [];
  for (let begin = here.start(); begin !== undefined; begin = here.nextRound?.()) {
    let message: M | undefined = begin;
    for (let isAnswer = false; message !== undefined; isAnswer = !isAnswer) {
      sent.push({ message, isAnswer });
      message = (isAnswer ? here : there).receive(message);
    }
  }
  return sent;
}

function symbolsIn({ symbols }: SyncMessage): number {
  return symbols === undefined ? 0 : symbolCount(symbols);
}

/** Creates the next entry of an owner. */
export function factMaker(): (owner: number) => ReplicaEntry {
  const versions = new Map<number, number>();
  return (owner) => {
    const version = (versions.get(owner) ?? 0) + 1;
    versions.set(owner, version);
    const canonical = new Uint8Array(8);
    const view = new DataView(canonical.buffer);
    view.setUint32(0, owner);
    view.setUint32(4, version);
    return { owner, version, bytes: SYNC_FACT_BYTES, digest: entryDigest(canonical, pureCrypto) };
  };
}
