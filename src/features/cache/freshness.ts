/**
 * Decides whether this node may trust its entries. Each second it compares its version vector with
 * those of other members (`sync-order.ts`), which relay what they know of the rest (`ages.ts`).
 *
 * - If one has applied an invalidation that does not arrive here, all entries are dropped.
 * - Without a recent sync with a majority, only recent entries count. That majority has a member in
 *   common with each half that has confirmed an invalidation.
 * - After a pause, and after a cache is opened, calls wait for a sync that starts at once.
 * - The steady clock stands still while a machine is suspended. So a forward jump of the wall clock
 *   counts as a pause: all that happened before it moves into the past.
 */
import { coverageMark } from '../../core/index.ts';
import { Fifo } from '../../core/limits/fifo.ts';
import { isLasting, isStale, labelOf } from '../../membership/list/missing-process.ts';
import type { MissingProcess } from '../../membership/list/missing-process.ts';
import { ANSWER_MS } from '../channel/way.ts';
import { BEAT_MS } from '../../membership/contract/beat.ts';
import { AgeTable } from './ages.ts';
import type { Contact, Contacts, RelayedAge } from './contacts.ts';
import type { CacheEnv, Clocks } from './env.ts';
import type { History } from './history.ts';
import type { Ages, Digest } from './messages.ts';
import { LOST_REPLY_MS } from './misses.ts';
import type { Entry } from './store.ts';
import { SyncOrder, type SyncingNode } from './sync-order.ts';

export interface FreshnessNode extends SyncingNode {
  /** Time at which discovery has last shown its processes. Undefined without discovery. */
  readonly listedMs: number | undefined;
  readonly missing: readonly MissingProcess[];
  sendSync(env: CacheEnv, to: Contact, digest?: Digest): void;
  dropAll(env: CacheEnv): void;
  /** Makes all entries and running loads older. */
  age(ms: number): void;
}

type Call = (env: CacheEnv) => void;

export class Freshness {
  isCutOff = false;
  /** Time of the last jump of the wall clock. Replies to earlier syncs have an unknown age. */
  jumpedMs = -Infinity;
  /** Lists of ages that were malformed. */
  rejected = 0;
  readonly #node: FreshnessNode;
  readonly #contacts: Contacts;
  readonly #history: History;
  readonly #order: SyncOrder;
  /** This node has applied all that a majority had applied at this time. */
  #majorityMs = -Infinity;
  #askedMs = -Infinity;
  /** Time of the last sync that skipped no member. */
  #askedAllMs = -Infinity;
  #heldMs = -Infinity;
  /** The last time at which this node was known to run. */
  #awakeMs = -Infinity;
  /** The wall clock minus the steady clock, as last seen. */
  #wallLeadMs = Infinity;
  /** After a pause, discovery gets this time to show the processes that started meanwhile. */
  #heldUntilMs = -Infinity;
  /** End of the last pause in which a read of that list became due. Calls wait for that read. */
  #listAwaitedMs = -Infinity;
  /** The syncs that calls wait for, oldest first. */
  readonly #holds = new Fifo<{ readonly askedMs: number; readonly calls: Call[] }>();

  constructor(node: FreshnessNode, contacts: Contacts, history: History) {
    this.#node = node;
    this.#contacts = contacts;
    this.#history = history;
    this.#order = new SyncOrder(node);
  }

  get hasHeldCalls(): boolean {
    return this.#holds.length > 0;
  }

  /** True while a reply or an invalidation is due. */
  get isWaiting(): boolean {
    return this.#contacts.list.some(
      ({ ahead, awaitedMs }) => ahead !== undefined || awaitedMs < Infinity,
    );
  }

  /** False if invalidations may wait unread in the sockets. */
  isCurrent({ now, wallMs }: Clocks): boolean {
    const hasJumped = wallMs - now - this.#wallLeadMs >= JUMP_MS_MIN;
    return !hasJumped && now - this.#awakeMs < PAUSE_MS && this.#holds.length === 0;
  }

  /** Call it before an input can use or pass on an entry. */
  readClock(env: CacheEnv): void {
    const jumpMs = Math.floor(env.wallMs - env.now - this.#wallLeadMs);
    this.#wallLeadMs = env.wallMs - env.now;
    if (jumpMs < JUMP_MS_MIN) return;
    this.jumpedMs = env.now;
    this.#node.age(jumpMs);
    this.#majorityMs -= jumpMs;
    for (const contact of this.#contacts.list) {
      contact.syncedMs -= jumpMs;
      contact.relayedMs -= jumpMs;
      contact.ahead &&= { ...contact.ahead, askedMs: contact.ahead.askedMs - jumpMs };
      contact.roundTripMs = Infinity; // Copies that are on their way have an unknown age, too.
    }
    this.hold(env);
  }

  trusts({ beganMs }: Entry, now: number): boolean {
    return now - Math.max(this.#majorityMs, beganMs) < CUT_OFF_MS;
  }

  /** Runs a call now, or after the sync that is awaited. Calls keep their order. */
  whenCurrent(env: CacheEnv, call: Call): void {
    this.#noticePause(env);
    if (this.#holds.length === 0) call(env);
    else this.#holds.at(this.#holds.length - 1)!.calls.push(call);
  }

  /** The time for a sync. Each hold advances it, so that no reply to an earlier sync ends it. */
  syncTime(now: number): number {
    return Math.max(now, this.#heldMs);
  }

  /** Holds further calls until this node has caught up with all responsive members, or gives up. */
  hold(env: CacheEnv): void {
    this.#heldMs = this.syncTime(env.now) + HOLD_STEP_MS;
    this.#holds.push({ askedMs: this.#heldMs, calls: [] });
    this.#contacts.hasChanged = true;
    if (!this.#noticePause(env)) this.#askAll(env);
  }

  handleTick(env: CacheEnv): void {
    this.#noticePause(env);
    this.#awakeMs = env.now;
    for (const contact of this.#contacts.list) {
      if (contact.state === 'responsive' && env.now - contact.awaitedMs >= ANSWER_MS)
        this.#contacts.setState(contact, 'silent');
      this.#compare(env, contact);
    }
    const isDue = (lastMs: number): boolean => env.now - lastMs >= SYNC_MS - TICK_MS / 2;
    // Members often fail together, and a miss must not time out on one owner after another.
    if (isDue(this.#askedAllMs) && this.#hasStalledMiss(env.now)) this.#askAll(env);
    else if (isDue(this.#askedMs)) this.#askRound(env);
  }

  /** The ages for a member whose list of members has this digest. */
  agesFor(digest: Digest, now: number): Ages {
    return this.#ageTable().write(digest, now);
  }

  handleSynced(env: CacheEnv, from: Contact, askedMs: number, ages: Ages | undefined): void {
    this.#compare(env, from);
    from.ahead ??= {
      askedMs,
      origins: this.#history.missing(from.vector.origins.values(), env.now),
      ages: ages ? this.#readAges(from, ages) : [],
    };
    this.#compare(env, from);
    if (this.hasHeldCalls || this.isCutOff) this.#contacts.hasChanged = true;
  }

  /** An invalidation has arrived, for which a sync may have waited. */
  handleProgress(env: CacheEnv): void {
    if (!this.hasHeldCalls) return;
    for (const contact of this.#contacts.list) this.#compare(env, contact);
  }

  /** Finds the time of the majority, and runs the calls that need not wait any longer. */
  check(env: CacheEnv): void {
    const { list } = this.#contacts;
    const voters = [this.#node.self, ...list].filter(({ isGuest }) => !isGuest);
    const missing = this.#node.missing.filter(
      (one) => isLasting(one) && this.#contacts.find(one.nodeId) === undefined,
    );
    const times = voters.map(({ caughtUpMs }) => caughtUpMs).sort((a, b) => (a < b ? 1 : -1));
    times.push(...missing.map(() => -Infinity));
    // A newcomer has not replied yet, but that does not undo an earlier sync.
    const majorityMs = times[Math.floor(times.length / 2)] ?? this.#askedMs;
    this.#majorityMs = Math.max(this.#majorityMs, majorityMs);
    while (this.#holds.length > 0 && !this.#awaitsList(env.now)) {
      const { askedMs, calls } = this.#holds.head!;
      const isAwaited = list.some((one) => one.state === 'responsive' && one.syncedMs < askedMs);
      if (isAwaited && this.#awakeMs - askedMs < LOST_REPLY_MS) return;
      this.#holds.shift();
      for (const call of calls) call(env);
    }
    const silent = voters.filter(({ state }) => state !== 'responsive');
    const isLong = (sinceMs: number): boolean => this.#awakeMs - sinceMs >= CUT_OFF_MS;
    const hasCause = missing.length > 0 || silent.some(({ awaitedMs }) => isLong(awaitedMs));
    const isCutOff = hasCause && isLong(this.#majorityMs);
    if (isCutOff === this.isCutOff) return;
    this.isCutOff = isCutOff;
    coverageMark('cache-cut-off');
    const names = [...silent.map(({ name }) => name), ...missing.map(labelOf)];
    env.emit({ type: 'cache-cut-off', isCutOff, silent: names });
  }

  #awaitsList(now: number): boolean {
    const { listedMs = Infinity, missing } = this.#node;
    // A process that started in the pause knows its invalidations, and is about to become a member.
    const isLate = listedMs < this.#listAwaitedMs || missing.some((one) => !isLasting(one));
    return now < this.#heldUntilMs || (isLate && now - this.#listAwaitedMs < LIST_WAIT_MS_MAX);
  }

  #noticePause(env: CacheEnv): boolean {
    this.readClock(env);
    const pausedMs = env.now - this.#awakeMs;
    if (pausedMs < PAUSE_MS) return false;
    // Also at the first call, because the pause may have been in the join.
    const { listedMs = -Infinity } = this.#node;
    if (isStale(listedMs, env.now)) this.#heldUntilMs = env.now + TICK_MS / 2;
    const wasRecent = listedMs > -Infinity && this.#awakeMs - listedMs < 2 * LIST_PERIOD_MS;
    const isDue = wasRecent && pausedMs > LIST_PERIOD_MS && isStale(listedMs, env.now);
    if (isDue && this.#awakeMs > -Infinity) this.#listAwaitedMs = env.now;
    this.#awakeMs = env.now;
    // Replies may wait unread, so only one tick of the pause counts as silence of the others.
    for (const contact of this.#contacts.list) {
      if (contact.state === 'responsive')
        contact.awaitedMs = Math.min(env.now, contact.awaitedMs + pausedMs - TICK_MS);
    }
    this.hold(env);
    return true;
  }

  /** True if a miss waits for a member that has stopped replying since all were last asked. */
  #hasStalledMiss(now: number): boolean {
    return [...this.#node.awaited()].some(
      ({ awaitedMs }) => awaitedMs > this.#askedAllMs && now - awaitedMs >= STALLED_MS,
    );
  }

  #askAll(env: CacheEnv): void {
    this.#askedAllMs = this.#askedMs = this.#node.self.syncedMs = env.now;
    for (const contact of this.#contacts.list) this.#node.sendSync(env, contact);
  }

  #askRound(env: CacheEnv): void {
    const { list } = this.#contacts;
    const { sampled, skipped } = this.#order.next(list, this.#heldMs);
    const digest = sampled.size > 0 ? this.#ageTable().digest : undefined;
    const isBehind = env.now - this.#majorityMs > BEHIND_MS;
    this.#askedMs = this.#node.self.syncedMs = env.now;
    if (isBehind || skipped.size === 0) this.#askedAllMs = env.now;
    for (const contact of list) {
      if (sampled.has(contact)) this.#node.sendSync(env, contact, digest);
      else if (isBehind || !skipped.has(contact)) this.#node.sendSync(env, contact);
    }
  }

  #ageTable(): AgeTable {
    return new AgeTable(this.#node.self, this.#contacts);
  }

  #readAges(from: Contact, ages: Ages): readonly RelayedAge[] {
    // False ages could keep old entries in use, so they need the same right as a value.
    if (!this.#node.sharesCaches(from)) return [];
    const known = this.#ageTable().read(ages);
    if (known === undefined) this.rejected++;
    return known ?? [];
  }

  #compare(env: CacheEnv, contact: Contact): void {
    if (contact.ahead === undefined) return;
    const { ages, askedMs, origins } = contact.ahead;
    const missing = this.#history.missing(origins, env.now);
    if (missing.length > 0) {
      // Usually the invalidations are on their way. But none was sent before this node was known.
      const isNew = this.#majorityMs === -Infinity || contact.syncedMs === -Infinity;
      if (!(isNew && this.hasHeldCalls) && this.#awakeMs - askedMs < ANSWER_MS) return;
      this.#node.dropAll(env);
      for (const origin of missing) this.#history.advance(origin);
    }
    contact.syncedMs = Math.max(contact.syncedMs, askedMs);
    for (const { contact: other, ageMs } of ages)
      other.relayedMs = Math.max(other.relayedMs, askedMs - ageMs);
    contact.ahead = undefined;
    if (this.hasHeldCalls) this.#contacts.hasChanged = true;
  }
}

/** A member that is cut off returns no value that was invalidated longer ago than this. */
export const CUT_OFF_MS = 5000;
/** Several syncs in a row may be late before entries stop counting. */
const SYNC_MS = 1000;
/** If the majority's time is older, every member is asked. That leaves two tries until cut-off. */
const BEHIND_MS = 3000;
/** Longer than a round trip, and early enough to find all failed members within two seconds. */
const STALLED_MS = ANSWER_MS / 2;
/** Tells apart the holds of one moment. */
const HOLD_STEP_MS = 0.001;
/** Precision of the timeouts. While nothing waits, every second tick is left out. */
export const TICK_MS = BEAT_MS / 2;
/** This time without a tick is a pause. Others wait a little longer for a confirmation. */
const PAUSE_MS = 900;
/** Lists in a database are read this often. Others, such as DNS, are too rare to wait for. */
const LIST_PERIOD_MS = 2000;
/** A busy process needs long for a query, but reads must go on while the database is down. */
const LIST_WAIT_MS_MAX = 2000;
/** With a tick, a shorter jump stays below `PAUSE_MS`. */
const JUMP_MS_MIN = PAUSE_MS - BEAT_MS;
