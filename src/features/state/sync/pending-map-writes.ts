/**
 * Delays writes to the shared map until this node has synced the map once.
 *
 * If the clock of the machine was set back, a write before that could get a lower stamp than an
 * earlier write of this node, and be lost. Writes do not wait if there is no other member. After
 * three seconds without a reply they are applied, or dropped if this node is not a member yet.
 */
import type { Value } from '../entries/value.ts';
import { coverageMark, UsageError } from '../../../core/index.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { AntiEntropy } from './anti-entropy.ts';
import type { StateReplica } from '../store/state-replica.ts';

export class PendingMapWrites {
  /** Number of delayed writes for which there was no room. */
  dropped = 0;
  readonly #view: FeatureView;
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  readonly #pending = new Map<string, Value | undefined>();
  #isReady = false;
  /** Number of the current attempt to sync; 0: none. */
  #attempt = 0;

  constructor(view: FeatureView, replica: StateReplica, antiEntropy: AntiEntropy) {
    this.#view = view;
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
  }

  get size(): number {
    return this.#pending.size;
  }

  /**
   * Writes a key of the map, or deletes it. Returns false if the write is delayed.
   *
   * @throws UsageError DATA_FULL
   */
  writeOrQueue(env: StateEnv, key: string, value: Value | undefined): boolean {
    this.#markReadyIfAlone(env);
    if (this.#isReady) {
      this.#replica.writeMap(env, key, value);
      return true;
    }
    if (this.#pending.size >= PENDING_WRITES_MAX && !this.#pending.has(key)) {
      const text = `map: ${PENDING_WRITES_MAX} writes are queued: wait for the map-ready event`;
      throw new UsageError('DATA_FULL', text);
    }
    this.#pending.set(key, value);
    if (this.#attempt === 0) this.#requestSync(env);
    return false;
  }

  handleJoined(env: StateEnv): void {
    this.#markReadyIfAlone(env);
    if (!this.#isReady && this.#pending.size > 0) this.#antiEntropy.syncWithRandomMember(env);
  }

  /** Applies the delayed writes, after a sync. */
  markReady(env: StateEnv): void {
    if (this.#isReady) return;
    this.#isReady = true;
    this.#attempt = 0;
    if (this.#pending.size === 0) return;
    const dropped: string[] = [];
    for (const [key, value] of this.#pending) {
      if (this.#replica.mapHasRoom(key, value)) this.#replica.writeMap(env, key, value);
      else dropped.push(key);
    }
    this.dropped += dropped.length;
    this.#pending.clear();
    env.emit({ type: 'map-ready', dropped });
  }

  /** Delays writes again, after a long absence. */
  markNotReady(): void {
    this.#isReady = false;
  }

  handleMapReadyTimeout(env: StateEnv, attempt: number): void {
    if (attempt !== this.#attempt || this.#isReady) return;
    if (attempt < ATTEMPTS_MAX) return this.#requestSync(env);
    if (this.#view.selfSlot < 0) return this.#dropAll(env);
    coverageMark('map-unlearnt');
    this.markReady(env);
  }

  #requestSync(env: StateEnv): void {
    if (this.#view.selfSlot >= 0) this.#antiEntropy.syncWithRandomMember(env);
    this.#attempt++;
    env.after(ATTEMPT_MS, Timer.MapReadyTimeout, this.#attempt);
  }

  /** This node has not joined in time, and perhaps never will. */
  #dropAll(env: StateEnv): void {
    this.#attempt = 0;
    const dropped = [...this.#pending.keys()];
    this.#pending.clear();
    env.emit({ type: 'map-unavailable', dropped });
  }

  #markReadyIfAlone(env: StateEnv): void {
    if (this.#view.selfSlot >= 0 && this.#view.roster.live <= 1) this.markReady(env);
  }
}

/** Enough for the writes that a program makes before the first round trip is over. */
export const PENDING_WRITES_MAX = 1024;
/** Longer than any round trip on earth. */
const ATTEMPT_MS = 1000;
const ATTEMPTS_MAX = 3;
