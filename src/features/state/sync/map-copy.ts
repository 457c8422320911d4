/**
 * Answers whether this node's copy of the data is the cluster's. All transitions are here.
 *
 * | state       | this node                                   | then                             |
 * | ----------- | ------------------------------------------- | -------------------------------- |
 * | `joining`   | waits for a seed to accept it               | `syncing`                        |
 * | `syncing`   | copies or merges entries, see `SyncSources` | `fetching`                       |
 * | `fetching`  | waits for their large values                | `settled`, `unsettled`, or back  |
 * | `unsettled` | works, but looks for a map, see `MapSearch` | `settling`, or `settled` if none |
 * | `settling`  | waits for the large values of that map      | `settled`, or back               |
 * | `settled`   | lets programs read the map                  |                                  |
 *
 * The first three are the first sync, which ends with `synced`. `transcripts/` has examples. Other
 * new nodes treat a finished sync as progress, so until then this node holds their requests, unless
 * it's merging with them. It tells them its phase instead. Later, it holds them only while values
 * of the map are on their way to it.
 */
import type { Address, NodeId, Peer } from '../../../core/index.ts';
import type { JoinReplies } from '../../../membership/joining/seed-replies.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { hasSettledMap, type Announcement } from '../../../membership/wire/announcement.ts';
import type { Entry } from '../entries/entry.ts';
import type { StateReplica } from '../store/state-replica.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { StateChecksum, StateMessage } from '../wire/messages.ts';
import { encodeSettled } from '../wire/saved-entries.ts';
import type { AntiEntropy } from './anti-entropy.ts';
import { CopyProgress } from './copy-progress.ts';
import { MapSearch, type MapDoubt } from './map-search.ts';
import { SyncAttempts } from './sync-attempts.ts';
import type { SyncOutcome } from './sync-initiator.ts';
import { type SyncPlan, SyncSources } from './sync-sources.ts';

type State =
  | { readonly type: 'joining' | 'settled' }
  | { readonly type: 'syncing'; readonly copy: CopyProgress; readonly plan: SyncPlan }
  | { readonly type: 'fetching'; readonly copy: CopyProgress; readonly source: Source | undefined }
  | { readonly type: 'unsettled'; readonly copy: CopyProgress; readonly search: MapSearch }
  | { readonly type: 'settling'; readonly copy: CopyProgress; readonly search: MapSearch };

/** The member that a copy came from. `isSettled` is what it had said when the sync ended. */
interface Source {
  readonly peer: Peer;
  readonly isSettled: boolean;
}

export class MapCopy {
  /** True once this node has synced with a member that wasn't starting itself. */
  hasCopy = false;
  readonly #view: FeatureView;
  readonly #antiEntropy: AntiEntropy;
  readonly #replica: StateReplica;
  readonly #sources: SyncSources;
  readonly #attempts: SyncAttempts;
  #state: State = { type: 'joining' };
  /** Sync requests that this node can't answer yet. A `Peer` would not outlive the handler. */
  readonly #held = new Map<NodeId, readonly [Address, StateChecksum, sinceMs: number]>();

  constructor(
    view: FeatureView,
    antiEntropy: AntiEntropy,
    replica: StateReplica,
    join: JoinReplies,
  ) {
    this.#view = view;
    this.#antiEntropy = antiEntropy;
    this.#replica = replica;
    this.#sources = new SyncSources(view, join);
    this.#attempts = new SyncAttempts(view, antiEntropy, replica, join);
  }

  /** Undefined if the map can be read. */
  get doubt(): MapDoubt | undefined {
    const [{ candidates, progress }, state] = [this.#view, this.#state];
    if (progress.isMapSettled) return undefined;
    if (state.type === 'unsettled') return state.search.doubt;
    const step = state.type === 'syncing' ? state.plan.type : state.type;
    const isWaiting = step === 'joining' || step === 'waiting' || step === 'merging';
    return { unanswered: isWaiting ? (candidates?.unanswered ?? []) : [] };
  }

  /** Waits a turn if a seed has accepted this node, so that its member update gets there first. */
  handleJoined(env: StateEnv): void {
    if (this.#state.type !== 'joining') return;
    if (this.#view.progress.greeter === undefined) this.handleTimer(env);
    else env.after(0, Timer.MapCopy);
  }

  handleTimer(env: StateEnv): void {
    if (this.#state.type === 'joining') this.#startSyncing();
    if (this.#isFirstSync) {
      this.#sources.handleTick(env.now, TICK_MS);
      const silent = this.#state.type === 'syncing' && this.#attempts.handleTick(TICK_MS);
      if (typeof silent === 'number') this.#sources.noteUnresponsive(env.now, silent);
      // The members that it waits for may all have failed, which takes one survivor long to see.
      if (this.#sources.isStalled) this.#view.dialSilentSeeds(env);
    }
    this.#advance(env, UNSETTLED_TICK_MS);
    if (this.#state.type === 'settled') return;
    const factor = Math.min(this.#view.condition.lagFactor, LAG_FACTOR_MAX);
    env.after(this.#isFirstSync ? TICK_MS * factor : UNSETTLED_TICK_MS, Timer.MapCopy);
  }

  /** A statement covers only the syncs that start after it, so a running one starts again. */
  handlePhaseChange(env: StateEnv, peer: Peer, after: Announcement, before?: Announcement): void {
    if (this.#view.progress.isMapSettled) return this.answerHeld(env);
    if (!hasSettledMap(after) || hasSettledMap(before)) return;
    // A starting node holds requests, and answers them after its statement, unless it's merging.
    const wasHeld = before?.hasData === false && !this.#antiEntropy.hasAnswered(peer);
    if (!wasHeld || !this.#isFirstSync) this.#attempts.restart(peer);
    if (!this.#isFirstSync) this.#advance(env);
  }

  /** Call it before a message is handled, because that may end a sync. */
  noteMessage(from: Peer, message: StateMessage): void {
    if (this.#isFirstSync) this.#sources.noteMessage(from, message);
  }

  /** Once the entries are complete, later writes must not prolong the wait for values. */
  noteWaiting(entry: Entry, from: Peer): void {
    const state = this.#state;
    if (state.type === 'syncing' || state.type === 'unsettled') state.copy.add(entry, from);
  }

  /** Returns true if the answer to this request must wait. */
  holds(env: StateEnv, from: Peer, request: StateChecksum): boolean {
    const { book } = this.#view;
    const nodeId = book.nodeIdOf(from);
    const sinceMs = this.#held.get(nodeId)?.[2] ?? env.now;
    if (this.#isFirstSync && !this.#sources.hasData(from)) this.#view.sendPhase(env, from, 'tell');
    this.#held.delete(nodeId);
    if (this.#mayAnswer(from, sinceMs)) return false;
    // Phases aren't gossiped, so it may have ended its first sync long ago.
    if (!this.#isFirstSync) this.#view.sendPhase(env, from, 'ask');
    if (this.#held.size < HELD_MAX)
      this.#held.set(nodeId, [book.addressOf(from), request, sinceMs]);
    return true;
  }

  /** Answers the held requests that needn't wait any longer. */
  answerHeld(env: StateEnv): void {
    for (const [nodeId, [address, request, sinceMs]] of this.#held) {
      const peer = this.#view.book.peer(address, nodeId);
      if (!this.#mayAnswer(peer, sinceMs)) continue;
      this.#held.delete(nodeId);
      if (!this.#isFirstSync) this.#view.sendPhase(env, peer, 'tell');
      this.#antiEntropy.handleMessage(env, peer, request);
      this.handleMessage(env, peer, request);
    }
  }

  handleMessage(env: StateEnv, from: Peer, message: StateMessage): void {
    const { type } = this.#state;
    if (type === 'syncing' || type === 'unsettled')
      this.#attempts.handleMessage(env, from, message);
  }

  /** Handles the end of a sync that this node started. */
  handleOutcome(env: StateEnv, outcome: SyncOutcome): void {
    const [{ peer }, state] = [outcome, this.#state];
    const announcement = this.#view.phases.of(peer);
    this.hasCopy ||= !this.#isFirstSync && announcement?.hasData !== false;
    if (state.type === 'unsettled') {
      if (state.search.isCopyOf(peer) && state.copy.hasEntries(outcome))
        this.#state = { ...state, type: 'settling' };
    } else if (state.type === 'syncing') {
      // Silence is no statement: the member may be unsettled, and its reply lost.
      if (announcement === undefined || !state.copy.hasEntries(outcome)) return;
      if (this.#sources.endsCopy(env.now, peer, state.plan)) this.#startFetching(state.copy, peer);
      else if (state.plan.type === 'merging') this.#sources.noteMerged(peer);
    }
    this.#advance(env);
  }

  get #isFirstSync(): boolean {
    return this.#view.progress.isSyncing;
  }

  /** @param tickMs 0 unless the timer has fired */
  #advance(env: StateEnv, tickMs = 0): void {
    if (this.#state.type === 'syncing') this.#followPlan(env, this.#state.copy);
    const state = this.#state;
    if (state.type === 'unsettled') {
      if (state.search.advance(env, tickMs)) this.#settleLate(env);
    } else if (state.type === 'settling') {
      const values = state.copy.checkValues(env, this.#view, this.#replica);
      if (values === 'complete') this.#settleLate(env);
      if (values === 'broken')
        this.#state = { ...state, type: 'unsettled', copy: new CopyProgress() };
    } else if (state.type === 'fetching') {
      const values = state.copy.checkValues(env, this.#view, this.#replica);
      if (values === 'complete') this.#finishFirstSync(env, state.source);
      if (values === 'broken') {
        this.#sources.noteBroken(env.now, state.source?.peer);
        this.#startSyncing();
      }
    }
    this.answerHeld(env);
  }

  #startSyncing(): void {
    this.#state = { type: 'syncing', copy: new CopyProgress(), plan: { type: 'waiting' } };
  }

  #followPlan(env: StateEnv, copy: CopyProgress): void {
    const plan = this.#sources.plan(env.now);
    const agreed = plan?.type === 'copying' && this.#attempts.takeAgreed(plan);
    if (agreed && this.#sources.endsCopy(env.now, agreed, plan)) this.#startFetching(copy, agreed);
    else if (plan === undefined) this.#startFetching(copy, undefined);
    else {
      this.#state = { type: 'syncing', copy, plan };
      this.#attempts.send(env, plan);
    }
  }

  #startFetching(copy: CopyProgress, peer: Peer | undefined): void {
    const { book, phases } = this.#view;
    const source = peer === undefined ? peer : { peer, isSettled: hasSettledMap(phases.of(peer)) };
    this.#state = { type: 'fetching', copy, source };
    if (peer === undefined && !this.#sources.hasMerged) return;
    // Each seed has offered its entries. Answering now would only repeat the copy.
    for (const [nodeId, [address]] of this.#held)
      if (this.#sources.hasData(book.peer(address, nodeId))) this.#held.delete(nodeId);
  }

  #finishFirstSync(env: StateEnv, source: Source | undefined): void {
    const { candidates, progress } = this.#view;
    const isNew = (): boolean =>
      candidates?.isOverridden(env.now) === true ||
      (!candidates?.unanswered.length && !this.#sources.hasSkippedEarlier);
    this.hasCopy = source !== undefined;
    if (progress.isMapSettled || (source?.isSettled ?? isNew())) {
      this.#settle(env);
      if (!source) env.emit({ type: 'synced-without-source', lost: this.#sources.lostSource });
    } else {
      const search = new MapSearch(this.#view, this.#attempts, source?.peer);
      this.#state = { type: 'unsettled', copy: new CopyProgress(), search };
      progress.enterStage('unsettled');
    }
    env.emit({ type: 'synced' });
  }

  #settleLate(env: StateEnv): void {
    const view = this.#view;
    this.#settle(env);
    // The others ask at random, so this spreads like push-pull gossip.
    for (const slot of view.pickNear(view.config.gossipFanout, env.random))
      view.sendPhase(env, view.roster.info(slot)!.peer, 'tell');
    env.emit({ type: 'map-settled' });
  }

  #settle(env: StateEnv): void {
    const { progress } = this.#view;
    if (!progress.isMapSettled) env.save(encodeSettled(true));
    this.#state = { type: 'settled' };
    progress.enterStage('settled');
  }

  #mayAnswer(to: Peer, sinceMs: number): boolean {
    const state = this.#state;
    // A new member would take a copy without the writes that are still on their way to this node.
    if (!this.#isFirstSync) {
      const isNew = this.#view.phases.of(to)?.phase === 'syncing';
      return !isNew || !this.#replica.expectedEntries(sinceMs).some(({ type }) => type === 'map');
    }
    if (state.type !== 'syncing') return state.type === 'fetching' && this.#sources.hasData(to);
    if (!this.#sources.hasData(to))
      return state.plan.type === 'merging' && this.#sources.mergesWith(to);
    // Its request would bring every entry a second time, so it is only a fallback for the copy.
    return this.#attempts.isRepeating;
  }
}

/** Waits count ticks instead of time, so they don't run out in a pause or an overload. */
const TICK_MS = 20;
/** The source may have failed in the overload, and a program is waiting. */
const LAG_FACTOR_MAX = 5;
/** An unsettled map can last for days. */
const UNSETTLED_TICK_MS = 250;
/** Any further nodes repeat their requests. */
const HELD_MAX = 64;
