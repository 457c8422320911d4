/**
 * Applies member updates to the member list, by SWIM's rules of precedence (section 4.2).
 *
 * All updates about other members enter through `applyUpdate`. A change becomes events, a
 * broadcast, and a route kept or released. `refutation.ts` handles updates about the local node.
 */
import { isLive, BoundedMap, coverageMark, invariantBroken } from '../../core/index.ts';
import type { Address, NodeId } from '../../core/index.ts';
import { isRenewal, changedUpdate, equalTags, NO_ACCUSERS } from '../members/member-info.ts';
import type { MemberInfo, MemberUpdate, Tags } from '../members/member-info.ts';
import { compareUpdates, isSameVersion } from '../members/merge-order.ts';
import { hasOnlyTimeouts, mergeAccusations, type Accusation } from '../members/accusation.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { isShortVerdict } from '../broadcasts/short-verdicts.ts';
import { repeatDeparture, spread } from '../broadcasts/spread.ts';
import type { ProbePath } from '../contract/events.ts';
import { countEvent } from '../contract/counters.ts';
import { lacksTagsFor, verifyDeath, reconcileWithKnown } from './incoming-update.ts';
import type { UpdateSource } from './incoming-update.ts';
import { eventsForChange, isCrash } from '../list/member-events.ts';
import { isGuest } from '../members/guest.ts';
import type { FeatureView } from '../list/feature-view.ts';
import { MemberList } from '../list/member-list.ts';
import { handleUpdateAboutSelf } from './refutation.ts';
import { encodeAddress, SAVED_ADDRESSES_MAX } from '../contract/saved-records.ts';
import type { Advisers, CrashEvidence, LocalCondition, MassFailure } from './advisers.ts';
import { HEALTH_SCORE_MAX, LocalHealth } from './local-health.ts';
import { RecentRefutations } from './recent-refutations.ts';
import { Suspicions } from './suspicions.ts';

export class MembershipView extends MemberList implements FeatureView {
  /** Start of the next probe period. Other timers align with it, see `contract/beat.ts`. */
  beatMs = 0;
  readonly #recentUpdates: (MemberUpdate | undefined)[] = Array.from({ length: RECENT_MASK + 1 });
  readonly health = new LocalHealth(this.config.localHealth ? HEALTH_SCORE_MAX : 0);
  readonly suspicions: Suspicions = new Suspicions(this);
  readonly refutations = new RecentRefutations(this.config);
  condition!: LocalCondition;
  crashes!: CrashEvidence;
  massFailure!: MassFailure;
  /** Number of the other live members that are guests. */
  #guests = 0;

  /** Number of live members without guests, but with this node. */
  get liveWithoutGuests(): number {
    return this.roster.live - this.#guests;
  }

  /** Completes the construction. The advisers need this view, so they are created after it. */
  consult({ condition, crashes, massFailure }: Advisers): void {
    this.condition = condition;
    this.crashes = crashes;
    this.massFailure = massFailure;
  }

  /** True for an accusation that needs no gossip, because a census is deciding it everywhere. */
  isHeldBack(slot: number, { accusers, status }: MemberUpdate): boolean {
    if (status !== 'suspect' && status !== 'dead') return false;
    return this.massFailure.census.isAbsent(slot) && hasOnlyTimeouts(accusers);
  }

  syncWithNewRelay(env: MembershipEnv): void {
    const relay = this.zones && this.roster.info(this.zones.takeNewRelay());
    if (relay !== undefined) this.features?.syncWith(env, relay.peer, false);
  }

  /** Adds members as if received by push-pull, without a broadcast. */
  loadMembers(env: MembershipEnv, members: Iterable<MemberInfo>): void {
    for (const info of members) {
      if (this.roster.slotOfInfo(info) >= 0) continue;
      // Once it has a slot, this node is known like any other member.
      if ((this.selfSlot < 0 && info.name === this.self.name) || !env.keep(info.peer)) continue;
      const slot = this.roster.addAlive(info);
      this.zones?.handleChange(env, slot);
    }
    this.broadcasts.clear();
  }

  /**
   * Clears the member list without events, after an absence in which the other members have dropped
   * their tombstones. Returns the addresses of live members.
   */
  forgetAll(env: MembershipEnv): Address[] {
    const addresses: Address[] = [];
    const ends = [...this.tombstones.keys()].flatMap((slot) => this.updateFor(slot, env.now) ?? []);
    for (const slot of this.roster.slots()) {
      const { peer } = this.roster.info(slot) as MemberInfo;
      const isOther = slot !== this.selfSlot;
      if (isOther && this.roster.isLive(slot)) addresses.push(this.book.addressOf(peer));
      this.suspicions.delete(slot);
      this.roster.delete(slot);
      if (isOther) env.forget(peer);
    }
    this.selfSlot = -1;
    this.#guests = 0;
    this.tombstones.clear();
    // If only the wall clock has jumped, old gossip about these members may still arrive.
    for (const end of ends) this.tombstones.noteDisplaced(end, env.now, 'absence');
    this.zones?.clear();
    this.replacedInstances = undefined;
    this.broadcasts.clear();
    this.#recentUpdates.fill(undefined);
    this.rebuildSuspectedRoutes();
    return addresses;
  }

  /** Applies updates. Returns true if the sender needs a refutation. */
  applyUpdates(
    env: MembershipEnv,
    updates: readonly MemberUpdate[],
    source: UpdateSource,
  ): boolean {
    this.updatesReceived += updates.length;
    let needsRefutation = false;
    for (const update of updates) {
      // Most updates arrive many times. Comparing references with the recent ones avoids access to
      // the large arrays.
      const place = update.info.slot & RECENT_MASK;
      if (this.#recentUpdates[place] === update) continue;
      if (!this.clusterClock.acceptsGeneration(env, update.info, source.from)) {
        const { from: peer } = source;
        if (update.info.peer === peer) this.futureSender = { peer, ownInfo: update.info };
        else if (this.futureSender?.peer !== peer) this.futureSender = { peer };
        continue;
      }
      if (this.#isSelf(update.info)) {
        if (handleUpdateAboutSelf(env, update, this)) needsRefutation = true;
      } else if (this.applyUpdate(env, update, source)) {
        this.#recentUpdates[place] = update;
      }
    }
    return needsRefutation;
  }

  /**
   * Applies one update about another member. Returns false if the same update may be accepted next
   * time: when the address book has room, or from another reporter.
   */
  applyUpdate(env: MembershipEnv, received: MemberUpdate, source: UpdateSource): boolean {
    const slot = this.interner.slotOfInfo(received.info);
    const known = slot < 0 ? undefined : this.roster.info(slot);
    if (lacksTagsFor(received, known, this.roster.status(slot))) {
      coverageMark('verdict-skipped');
      // Gossip has missed this node, so it catches up by push-pull.
      if (source.broadcast) this.bursts?.noteBurst(env);
      return false;
    }
    const isReportedDeath =
      received.status === 'dead' && source.from !== env.self && source.isLost !== true;
    if (
      isReportedDeath &&
      this.massFailure.merge.ignoresDeath(env.now, slot, received, source.from)
    )
      return false;
    const update = isReportedDeath ? verifyDeath(env, slot, received, source, this) : received;
    const isFinal = update === received;
    const { info, status } = update;
    if (known === undefined) {
      // A member that is not listed hears of no death to refute, so its own word counts.
      if (source.from !== info.peer && this.tombstones.outdates(update, env.now)) return false;
      // Skips unknown members that ended long ago: their tombstones would expire at once.
      return (
        this.tombstones.isTooOld(update.ageMs, env.now) || this.#setMember(env, -1, update, source)
      );
    }
    const before = this.roster.status(slot);
    if (known === info && before === status && status !== 'suspect') {
      if (update.ageMs > 0) this.tombstones.backdate(slot, env.now - update.ageMs);
      return isFinal; // The most frequent case.
    }
    const order = compareUpdates(info, status, known, before);
    if (order < 0 && source.broadcast) repeatDeparture(env, this, slot, status);
    if (order < 0) return isFinal;
    let isStored = true;
    if (order > 0) {
      const reconciled = reconcileWithKnown(known, before, update);
      isStored = reconciled === undefined || this.#setMember(env, slot, reconciled, source);
    } else if (status === 'suspect') {
      this.#confirmSuspicion(env, slot, update, source.path);
    } else {
      this.tombstones.backdate(slot, env.now - update.ageMs);
    }
    if (!isFinal && !this.massFailure.merge.expectsRefutation(env.now, slot, source.from))
      this.suspicions.handleReportedDeath(env, slot);
    return isStored && isFinal;
  }

  /** Starts a suspicion after a failed probe by this node. */
  suspectMember(
    env: MembershipEnv,
    slot: number,
    accusations: readonly Accusation[],
    path: ProbePath,
  ): void {
    const info = this.roster.info(slot);
    if (info === undefined || !this.roster.isLive(slot)) return;
    const accusers = mergeAccusations(NO_ACCUSERS, accusations, accusations.length);
    if (info.streams !== 'yes' && accusations.some(({ met }) => met === 'refused')) {
      invariantBroken('accused by refusal, though its port is not known to be open');
    }
    const update = this.#intern({ info, status: 'suspect', accusers, ageMs: 0 });
    this.applyUpdate(env, update, { from: env.self, broadcast: true, path });
  }

  /** Turns a suspicion into a death, by default after its timeout at this node. */
  declareDead(
    env: MembershipEnv,
    suspect: MemberUpdate,
    source: UpdateSource = { from: env.self, broadcast: true },
  ): void {
    const update = this.#intern(changedUpdate(suspect, { status: 'dead', ageMs: 0 }));
    this.applyUpdate(env, update, source);
  }

  /** Lists a member as alive again without a refutation, because this node has told nobody. */
  withdrawVerdict(env: MembershipEnv, slot: number): void {
    const wasDead = this.tombstones.has(slot);
    coverageMark(wasDead ? 'presumed-death-dropped' : 'census-suspicion-dropped');
    if (wasDead) this.expiredTombstones++;
    const info = this.roster.info(slot)!;
    const update: MemberUpdate = { info, status: 'alive', accusers: NO_ACCUSERS, ageMs: 0 };
    this.#recentUpdates[info.slot & RECENT_MASK] = undefined; // The tombstone may have absorbed it.
    this.#setMember(env, slot, this.#intern(update), { from: info.peer, broadcast: false });
  }

  evict(env: MembershipEnv, slot: number): void {
    const known = this.roster.info(slot);
    if (known === undefined) return;
    const info = this.self.signer?.signInfo(known, 'evicted') ?? known;
    const update: MemberUpdate = { info, status: 'evicted', accusers: NO_ACCUSERS, ageMs: 0 };
    this.applyUpdate(env, update, { from: env.self, broadcast: true });
  }

  /** Removes members with tombstones that are too old, and the first ones above the limit. */
  expireTombstones(env: MembershipEnv): void {
    for (const slot of this.tombstones.expired(env.now)) {
      coverageMark('certificate-expired');
      this.#forgetMember(env, slot);
    }
    this.rebuildSuspectedRoutes();
  }

  /** Sets the tags of an instance that do not fit inline; undefined if all fit. */
  setLargeTags(env: MembershipEnv, nodeId: NodeId, name: string, tags: Tags | undefined): void {
    const slot = this.roster.slot(name);
    const before = this.member(slot);
    if (tags === undefined) this.largeTags?.delete(nodeId);
    else (this.largeTags ??= new Map()).set(nodeId, tags);
    if (slot >= 0) this.roster.onChange?.(slot);
    const member = this.member(slot);
    if (slot === this.selfSlot || before === undefined || member?.nodeId !== nodeId) return;
    if (!isLive(member.status) || equalTags(before.tags, member.tags)) return;
    env.emit({ type: 'member-updated', member, before });
    this.features?.handleMemberChange(env, before, member);
  }

  /**
   * Changes the entry of another member. No other function does. Returns false if the address book
   * has no room.
   */
  #setMember(
    env: MembershipEnv,
    slotBefore: number,
    received: MemberUpdate,
    source: UpdateSource,
  ): boolean {
    const update = this.suspicions.limitAccusers(this.#withoutOwnNodeId(received));
    const { info, status, accusers } = update;
    const known = this.roster.info(slotBefore);
    const before = this.member(slotBefore);
    if (info !== known && isShortVerdict(update))
      invariantBroken('a member listed without its tags');
    if (known?.peer !== info.peer) {
      if (!this.#keepRoute(env, update, slotBefore)) {
        coverageMark('book-full');
        this.rejectedByAddressBook++;
        return false;
      }
      if (known !== undefined) {
        env.forget(known.peer);
        if (known.nodeId !== info.nodeId) {
          (this.replacedInstances ??= new BoundedMap(REPLACED_MAX)).set(slotBefore, known.peer);
          this.noteSuspectedRoute(known.peer);
          this.phases.forget(known.nodeId);
        }
      }
    }
    const slot = this.roster.set(info, status);
    if (!isSameVersion(known, info)) this.broadcasts.verdicts.noteNewVersion(env.now, slot, info);
    this.zones?.handleChange(env, slot);
    const suspectedAt = this.suspicions.get(slot)?.sinceMs;
    const wasAccused = before?.nodeId === info.nodeId && before.status !== 'alive';
    this.refutations.handleChange(env.now, slot, update, wasAccused);
    const isArrival = known?.nodeId !== info.nodeId || (wasAccused && status === 'alive');
    if (isArrival) this.massFailure.census.noteArrival(slot);
    this.suspicions.delete(slot);
    if (status === 'suspect') this.suspicions.start(env, slot, update);
    this.tombstones.delete(slot);
    if (!isLive(status)) this.tombstones.set(slot, env.now - update.ageMs);
    if (status !== 'alive') this.noteSuspectedRoute(info.peer);
    else if (before !== undefined && before.status !== 'alive') this.rebuildSuspectedRoutes();
    if (source.broadcast && !this.isHeldBack(slot, update))
      spread(env, this, slot, update, before?.status);
    else this.broadcasts.delete(slot);
    const hasReturned = wasAccused && before.status === 'dead' && isLive(status);
    if (hasReturned && source.broadcast) this.massFailure.merge.noteReturn(env, slot);
    const after = this.snapshot(info, status);
    const wasLive = before !== undefined && isLive(before.status);
    const wasGuest = wasLive && isGuest(known!);
    this.#guests += Number(isLive(status) && isGuest(info)) - Number(wasGuest);
    if (wasLive && source.broadcast && isCrash(update))
      this.broadcasts.hurry(env, this.roster.live);
    if (isLive(status) && !(wasLive && before.address === after.address)) {
      this.#saveAddress(env, after.address);
    }
    this.candidates?.handleMemberChange(env, before, after, isCrash(update));
    this.features?.handleMemberChange(env, before, after, isCrash(update));
    const { from, isLost, outage, path } = source;
    const afterMs = suspectedAt === undefined ? 0 : env.now - suspectedAt;
    const own = from === env.self;
    if (!own) this.counters.updatesApplied++;
    const change = { before, after, accusers, path, own, afterMs, isLost, outage };
    for (const event of eventsForChange(change)) {
      countEvent(this.counters, event);
      env.emit(event);
    }
    if (isLive(status) && isRenewal(known, info)) env.emit({ type: 'roles-changed' });
    if (wasLive && !wasGuest && this.liveWithoutGuests === 1) env.emit({ type: 'isolated' });
    return true;
  }

  /** If the address book is full, a live member takes the place of the oldest tombstone. */
  #keepRoute(env: MembershipEnv, { info, status }: MemberUpdate, ownSlot: number): boolean {
    if (env.keep(info.peer)) return true;
    const [first, second] = this.tombstones.keys();
    const oldest = first === ownSlot ? second : first;
    if (oldest === undefined || !isLive(status)) return false;
    this.tombstones.noteDisplaced(this.updateFor(oldest, env.now)!, env.now, 'book-full');
    this.#forgetMember(env, oldest);
    return env.keep(info.peer);
  }

  #forgetMember(env: MembershipEnv, slot: number): void {
    this.expiredTombstones++;
    const info = this.roster.info(slot);
    const member = (this.features ?? this.candidates) && this.member(slot);
    this.tombstones.delete(slot);
    this.broadcasts.delete(slot);
    this.roster.delete(slot);
    if (info !== undefined) {
      env.forget(info.peer);
      this.phases.forget(info.nodeId);
    }
    this.candidates?.handleMemberChange(env, member, undefined);
    this.features?.handleMemberChange(env, member, undefined);
    this.#recentUpdates.fill(undefined); // The same update would add the member again.
  }

  /** Saves a random sample of addresses, because in a large cluster a few are enough. */
  #saveAddress(env: MembershipEnv, address: Address): void {
    const { live } = this.roster;
    if (live > SAVED_ADDRESSES_MAX && env.random.below(live) >= SAVED_ADDRESSES_MAX) return;
    env.save(encodeAddress(address));
  }

  #intern(update: MemberUpdate): MemberUpdate {
    return this.interner.internUpdate(update);
  }

  #isSelf(info: MemberInfo): boolean {
    const slot = this.selfSlot;
    if (slot >= 0 && info.slot >= 0) return this.interner.slotOfInfo(info) === slot;
    return info.name === this.self.name;
  }

  /**
   * Marks a member as left if it has the nodeId of this node under another name. Only this node can
   * know that no such member exists, and it would answer the pings to it.
   */
  #withoutOwnNodeId(update: MemberUpdate): MemberUpdate {
    const { info, status } = update;
    if (info.nodeId !== this.self.info.nodeId || status === 'left' || status === 'evicted') {
      return update;
    }
    coverageMark('disowned');
    return { info, status: 'left', accusers: NO_ACCUSERS, ageMs: 0 };
  }

  #confirmSuspicion(
    env: MembershipEnv,
    slot: number,
    received: MemberUpdate,
    path: ProbePath | undefined,
  ): void {
    const update = this.suspicions.confirm(env, slot, received);
    if (update === undefined) return;
    this.counters.suspicions.confirmed++;
    if (path === undefined) this.counters.updatesApplied++;
    if (!this.isHeldBack(slot, update)) this.broadcasts.push(env, slot, update);
    const member = this.snapshot(update.info, 'suspect');
    const { accusers } = update;
    env.emit({ type: 'member-suspected', member, accusers, path, again: true });
  }
}

/** More after a restart of many machines. A missed one repeats its ping soon. */
const REPLACED_MAX = 32;
/** Number of recent updates, less one: two cache lines. */
const RECENT_MASK = 15;
