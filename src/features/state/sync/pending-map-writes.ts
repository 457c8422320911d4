/**
 * Delays writes to the shared map until this node's clock has seen the stamps of one sync.
 *
 * If the clock of the machine was set back, a write before that could get a lower stamp than an
 * earlier write of this node, and be lost. Writes do not wait if there is no other member. After
 * three seconds without a reply they are applied, or dropped if this node is not a member yet.
 */
import { coverageMark, UsageError } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { isInline, type HeldValue } from '../entries/value.ts';
import { checkLimit } from '../store/admission.ts';
import type { StateReplica } from '../store/state-replica.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { AntiEntropy } from './anti-entropy.ts';

type State =
  | { readonly type: 'ready' | 'behind' }
  | { readonly type: 'waiting'; readonly writes: Writes; readonly attempt: number };

type Writes = Map<string, HeldValue | undefined>;

export class PendingMapWrites {
  /** Number of delayed writes for which there was no room. */
  dropped = 0;
  readonly #view: FeatureView;
  readonly #replica: StateReplica;
  readonly #antiEntropy: AntiEntropy;
  #state: State = { type: 'behind' };

  constructor(view: FeatureView, replica: StateReplica, antiEntropy: AntiEntropy) {
    this.#view = view;
    this.#replica = replica;
    this.#antiEntropy = antiEntropy;
  }

  get size(): number {
    return this.#state.type === 'waiting' ? this.#state.writes.size : 0;
  }

  /**
   * Writes a key of the map, or deletes it. Returns false if the write is delayed.
   *
   * @throws UsageError DATA_FULL
   */
  writeOrQueue(env: StateEnv, key: string, value: HeldValue | undefined): boolean {
    this.#markReadyIfAlone(env);
    const state = this.#state;
    if (state.type === 'ready') {
      this.#replica.writeMap(env, key, value);
      return true;
    }
    const writes: Writes = state.type === 'waiting' ? state.writes : new Map();
    if (writes.size >= PENDING_WRITES_MAX && !writes.has(key)) {
      const text = `map: ${PENDING_WRITES_MAX} writes are queued: wait for the map-ready event`;
      throw new UsageError('DATA_FULL', text);
    }
    let queuedBytes = 0;
    for (const [other, queued] of writes)
      if (other !== key && queued && !isInline(queued)) queuedBytes += queued.length;
    const { admission } = this.#replica;
    if (value && !isInline(value))
      checkLimit({ type: 'map', key }, admission.exceededStoreLimit(value, -queuedBytes));
    writes.set(key, value);
    if (state.type === 'behind') this.#requestSync(env, writes, 1);
    return false;
  }

  handleJoined(env: StateEnv): void {
    this.#markReadyIfAlone(env);
    if (this.#state.type === 'waiting') this.#antiEntropy.syncWithRandomMember(env);
  }

  /** Applies the delayed writes, after a sync. */
  markReady(env: StateEnv): void {
    const state = this.#state;
    this.#state = READY;
    if (state.type !== 'waiting') return;
    const dropped: string[] = [];
    for (const [key, value] of state.writes) {
      if (this.#replica.mapHasRoom(key, value)) this.#replica.writeMap(env, key, value);
      else dropped.push(key);
    }
    this.dropped += dropped.length;
    env.emit({ type: 'map-ready', dropped });
  }

  /** Delays writes again, after a long absence. */
  markNotReady(): void {
    if (this.#state.type === 'ready') this.#state = { type: 'behind' };
  }

  handleMapReadyTimeout(env: StateEnv, attempt: number): void {
    const state = this.#state;
    if (state.type !== 'waiting' || attempt !== state.attempt) return;
    if (attempt < ATTEMPTS_MAX) return this.#requestSync(env, state.writes, attempt + 1);
    if (this.#view.selfSlot >= 0) {
      coverageMark('map-unlearnt');
      return this.markReady(env);
    }
    this.#state = { type: 'behind' }; // This node has not joined in time, and perhaps never will.
    env.emit({ type: 'map-unavailable', dropped: [...state.writes.keys()] });
  }

  #requestSync(env: StateEnv, writes: Writes, attempt: number): void {
    this.#state = { type: 'waiting', writes, attempt };
    if (this.#view.selfSlot >= 0) this.#antiEntropy.syncWithRandomMember(env);
    env.after(ATTEMPT_MS, Timer.MapReadyTimeout, attempt);
  }

  #markReadyIfAlone(env: StateEnv): void {
    if (this.#view.selfSlot >= 0 && this.#view.roster.live <= 1) this.markReady(env);
  }
}

const READY = { type: 'ready' } as const;
/** Enough for the writes that a program makes before the first round trip is over. */
export const PENDING_WRITES_MAX = 1024;
/** Longer than any round trip on earth. */
const ATTEMPT_MS = 1000;
const ATTEMPTS_MAX = 3;
