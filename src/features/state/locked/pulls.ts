/** A *pull* syncs with one member until this node has all that the member had at its start. */
import type { Peer } from '../../../core/index.ts';
import type { Route } from '../../kit/copy-record.ts';
import type { Entry } from '../entries/entry.ts';
import type { ApplyResult, StateReplica } from '../store/state-replica.ts';
import type { AntiEntropy } from '../sync/anti-entropy.ts';
import { CopyProgress } from '../sync/copy-progress.ts';
import type { SyncOutcome } from '../sync/sync-initiator.ts';
import type { StateEnv } from '../wire/env.ts';
import { Retries, type Paced } from './retries.ts';

interface PullParts extends Paced {
  readonly replica: StateReplica;
  readonly antiEntropy: AntiEntropy;
  /** The pulls that wait for the end of a sync. */
  readonly syncing: Set<Pull>;
}

/** Starts pulls, and passes on what the syncs of this node bring. */
export class Pulls {
  readonly #parts: PullParts;

  constructor(parts: Omit<PullParts, 'syncing'>) {
    this.#parts = { ...parts, syncing: new Set() };
  }

  /** Call its `cancel` when it's no longer needed. */
  start(from: Route): Pull {
    return new Pull(this.#parts, from);
  }

  isSyncingWith(peer: Peer): boolean {
    return this.#from(peer).length > 0;
  }

  /** Returns true if a pull was waiting for that member. */
  handleOutcome(env: StateEnv, outcome: SyncOutcome): boolean {
    const pulls = this.#from(outcome.peer);
    // Two syncs at once would spoil each other.
    if (pulls.filter((pull) => pull.handleOutcome(outcome)).length > 0)
      this.#parts.antiEntropy.syncWith(env, outcome.peer, false);
    return pulls.length > 0;
  }

  handleUnstored(entry: Entry, from: Peer, why: ApplyResult): void {
    for (const pull of this.#from(from)) pull.handleUnstored(entry, from, why);
  }

  #from(peer: Peer): Pull[] {
    const { syncing, view } = this.#parts;
    if (syncing.size === 0) return [];
    return [...syncing].filter(({ from }) => from.nodeId === view.book.nodeIdOf(peer));
  }
}

/**
 * `earlier`: a sync was running at the start, and its reply would look like that to this one.
 * `checking`: pages carry no number, so a second sync must show that none was lost.
 */
type Step = 'new' | 'earlier' | 'syncing' | 'checking' | 'fetching' | 'done';

export class Pull {
  readonly from: Route;
  /** True if the member has offered an entry that this node refuses. */
  isRefusing = false;
  readonly #parts: PullParts;
  readonly #retries: Retries;
  #step: Step;
  #partialCount = 0;
  /** Until then, other pulls from the member leave this one's sync alone. */
  #sharedUntilMs = -Infinity;
  #progress = new CopyProgress();

  constructor(parts: PullParts, from: Route) {
    this.#parts = parts;
    this.from = from;
    this.#retries = new Retries(parts);
    this.#step = from.nodeId === parts.view.self.info.nodeId ? 'done' : 'new';
  }

  /** Starts the attempt that is due. Returns true once the member has offered all its entries. */
  hasOffers(env: StateEnv): boolean {
    const { antiEntropy, syncing } = this.#parts;
    if (this.#step === 'fetching' || this.#step === 'done') return true;
    if (!this.#retries.take(env.now)) return false;
    if (this.#step === 'new')
      this.#step = antiEntropy.isSyncingWith(this.#peer) ? 'earlier' : 'syncing';
    const isShared = syncing
      .values()
      .some((other) => other.from.nodeId === this.from.nodeId && env.now < other.#sharedUntilMs);
    syncing.add(this);
    if (isShared && antiEntropy.isSyncingWith(this.#peer)) return false;
    this.#sharedUntilMs = env.now + this.#retries.firstMs;
    antiEntropy.syncWith(env, this.#peer, this.#retries.count % 2 === 0);
    return false;
  }

  /** The same, once this node has also stored them all. It starts again if it can't. */
  hasEntries(env: StateEnv): boolean {
    if (!this.hasOffers(env) || this.#step === 'done') return this.#step === 'done';
    const values = this.#progress.checkOffered(env, this.#parts.view, this.#parts.replica);
    if (values === 'broken') [this.#step, this.#progress] = ['new', new CopyProgress()];
    if (values === 'complete') this.#step = 'done';
    return values === 'complete';
  }

  cancel(): void {
    this.#parts.syncing.delete(this);
  }

  /** Returns true if the next sync should start at once. */
  handleOutcome({ hadPages, isPartial }: SyncOutcome): boolean {
    if (this.#step === 'earlier') this.#step = 'syncing';
    else if (isPartial) return this.#partialCount++ === 0;
    else this.#step = hadPages && this.#step === 'syncing' ? 'checking' : 'fetching';
    if (this.#step === 'fetching') this.cancel();
    return this.#step !== 'fetching';
  }

  handleUnstored(entry: Entry, from: Peer, why: ApplyResult): void {
    if (entry.type !== 'map') return;
    this.#progress.add(entry, from);
    this.isRefusing ||= why !== 'waiting';
  }

  get #peer(): Peer {
    return this.#parts.view.book.peer(this.from.address, this.from.nodeId);
  }
}
