/**
 * First sync after this node has joined, which `joinCluster` awaits.
 *
 * The member that accepted this node sends its entries by itself. So this node compares entries
 * with it until they are equal, over the same stream as its own announcement: when the answer
 * comes, that member also lists this node. Then it waits for large values that are in transfer.
 */
import type { Peer } from '../../../core/index.ts';
import { type StateEnv, Timer } from '../env.ts';
import type { MembershipView } from '../../../membership/members/membership-view.ts';
import type { ChunkMessage } from '../large-values/messages.ts';
import type { StateMessage } from '../messages.ts';
import type { AntiEntropy } from './anti-entropy.ts';
import type { ValueFetcher } from '../large-values/value-fetcher.ts';

export class InitialSync {
  readonly #view: MembershipView;
  readonly #antiEntropy: AntiEntropy;
  readonly #fetcher: ValueFetcher;
  #step: 'idle' | 'entries' | 'values' = 'idle';
  #server: Peer | undefined;
  #rounds = 0;
  /** Large values that were missing when the entries were complete, by `contentKey`. */
  #missingValues: string[] = [];

  constructor(view: MembershipView, antiEntropy: AntiEntropy, fetcher: ValueFetcher) {
    this.#view = view;
    this.#antiEntropy = antiEntropy;
    this.#fetcher = fetcher;
  }

  /** Emits `synced` when it is complete. `server`: the member that accepted this node. */
  start(env: StateEnv, server: Peer | undefined): void {
    this.#step = 'entries';
    this.#server = server;
    this.handleTimer(env);
  }

  handleMessage(env: StateEnv, from: Peer, message: StateMessage | ChunkMessage): void {
    if (this.#step !== 'entries' || from !== this.#server) return;
    // It compares, too, so its entries are coming. Two syncs would bring each entry twice.
    if (message.type === 'data-compare') this.#antiEntropy.cancelSync(from);
    if (message.type === 'data-page' && message.last) this.#antiEntropy.syncWith(env, from, true);
  }

  /** A sync is complete that this node started. */
  handleOutcome(env: StateEnv): void {
    if (this.#step !== 'entries') return;
    this.#step = 'values';
    this.#missingValues = this.#fetcher.missingKeys;
    this.#checkValues(env);
  }

  /** Compares again, because packets may be lost, or checks if large values have arrived. */
  handleTimer(env: StateEnv): void {
    if (this.#step === 'values') this.#checkValues(env);
    if (this.#step !== 'entries') return;
    const { roster } = this.#view;
    if (roster.live <= 1) return this.#finish(env);
    if (this.#server === undefined || !roster.isLivePeer(this.#server)) {
      this.#server = roster.info(this.#view.pickReachable(env.random))?.peer;
    }
    if (this.#server !== undefined) this.#antiEntropy.syncWith(env, this.#server, true);
    env.after(RETRY_MS * (1 << Math.min(this.#rounds++, 3)), Timer.InitialSync);
  }

  #checkValues(env: StateEnv): void {
    const keys = this.#missingValues;
    while (keys.length > 0 && !this.#fetcher.isMissing(keys.at(-1)!)) keys.pop();
    if (keys.length > 0 && this.#fetcher.isReceiving) env.after(CHECK_MS, Timer.InitialSync);
    else this.#finish(env);
  }

  #finish(env: StateEnv): void {
    this.#step = 'idle';
    env.emit({ type: 'synced' });
  }
}

/** Longer than most round trips. */
const RETRY_MS = 250;
const CHECK_MS = 20;
