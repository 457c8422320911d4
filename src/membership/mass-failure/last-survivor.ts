/**
 * Gives up on all members once nothing has arrived for the maximum suspicion timeout.
 *
 * Without helpers, only the regular probes can fail, and the local health score slows those to one
 * in nine periods. The last of 100 members would need 15 minutes to find the others dead.
 *
 * More likely, this node is the one that is cut off. So these deaths are only presumed, and it
 * tells nobody. Otherwise its return would make the whole cluster refute. When it hears from anyone
 * again, it pings them all: those that answer are alive, and the others become ordinary deaths.
 *
 * A small group that is cut off finds its deaths in the usual way. Each of its members starts the
 * same check when it hears from one of the many that it has lost at once.
 */
import { coverageMark, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { Timer } from '../contract/timers.ts';
import type { MembershipView } from '../swim/membership-view.ts';
import type { PingSender } from '../swim/ping-sender.ts';
import type { BaseMessage } from '../wire/messages.ts';
import { OUTAGE_MIN } from './merge.ts';

/** The pings to the members that are presumed dead. */
interface Check {
  readonly seq: number;
  passes: number;
  /** Slots that this pass has yet to ping. */
  queue: number[];
  /** Messages received before this pass. */
  messagesSeen: number;
  byStream?: boolean;
  /** In a group, which already knows of the deaths: the live members that prove it was cut off. */
  readonly liveMin?: number;
}

export class LastSurvivor {
  readonly #view: MembershipView;
  readonly #pingSender: PingSender;
  #messagesSeen = 0;
  /** Planned length of the probe periods since the last message, so a pause adds nothing. */
  #silentMs = 0;
  #hasGivenUp = false;
  #check: Check | undefined;
  /** End of the last check. */
  #checkedMs = -Infinity;

  constructor(view: MembershipView, pingSender: PingSender) {
    this.#view = view;
    this.#pingSender = pingSender;
  }

  /** A member's machine has answered, so this node isn't alone. */
  handleRefusal(peer: Peer): void {
    if (this.#view.isOtherMember(peer)) this.#silentMs = 0;
  }

  handleMessage(env: MembershipEnv, from: Peer, message: BaseMessage): void {
    if (!this.#hasGivenUp) return this.#checkIfOutnumbered(env, from);
    const { liveWithoutGuests, roster, tombstones } = this.#view;
    const slot = roster.slotOfPeer(from);
    const isPresumed = tombstones.isPresumed(slot);
    if (this.#check !== undefined) {
      // Any other message may have waited in a queue since before the member stopped.
      const isAnswer = message.type === 'ack' && message.seq === this.#check.seq;
      if (isPresumed && isAnswer) this.#view.withdrawVerdict(env, slot);
    } else if (isPresumed || liveWithoutGuests > 1) {
      this.#check = { seq: this.#view.nextSeq(), passes: 0, queue: [], messagesSeen: 0 };
      this.handleTimer(env);
    }
  }

  handleTimer(env: MembershipEnv): void {
    const { config, messagesReceived, roster, tombstones } = this.#view;
    const check = this.#check!;
    if (check.passes > 0 && roster.live < (check.liveMin ?? 0)) return this.#endCheck(env, check);
    if (check.queue.length === 0) {
      check.queue = tombstones.presumed;
      if (check.queue.length === 0 || check.passes++ === PASSES) return this.#endCheck(env, check);
      check.messagesSeen = messagesReceived;
      // Some member has reached this node, yet none answers a packet: UDP may be blocked.
      check.byStream = check.passes === PASSES && this.#view.liveWithoutGuests <= 1;
    }
    for (const slot of check.queue.splice(0, PINGS_MAX)) {
      if (!tombstones.isPresumed(slot)) continue;
      const { peer } = roster.info(slot)!;
      if (check.byStream) this.#pingSender.sendStreamPing(env, peer, check.seq);
      else this.#pingSender.repeatPing(env, peer, check.seq);
    }
    const isLast = check.queue.length === 0;
    env.after(isLast ? config.probeIntervalMs : config.gossipIntervalMs, Timer.PresumedDeaths);
  }

  /** @param periodMs planned length of the period that begins now */
  handlePeriod(env: MembershipEnv, periodMs: number): void {
    const { messagesReceived, roster } = this.#view;
    if (messagesReceived !== this.#messagesSeen || roster.live <= 1) {
      this.#messagesSeen = messagesReceived;
      this.#silentMs = 0;
    } else if (this.#isDue) this.#giveUp(env);
    this.#silentMs += periodMs;
  }

  #checkIfOutnumbered(env: MembershipEnv, from: Peer): void {
    const { broadcasts, config, roster, suspicions, tombstones } = this.#view;
    if (tombstones.size < OUTAGE_MIN || !config.doubt) return;
    const sender = roster.slotOfPeer(from);
    const sinceMs = env.now - this.#checkedMs;
    if (roster.status(sender) !== 'dead' || sinceMs < config.probeTimeoutMs) return;
    // Suspects count too, because the rest of the group may have found them dead already.
    // The group may have been cut off again during that check, which has left some deaths over.
    const deathsMin =
      sinceMs < this.#maxMs
        ? OUTAGE_MIN
        : Math.max(DEATHS_MIN, OUTNUMBERED * (roster.live - suspicions.size)) - suspicions.size;
    const lostMs = tombstones.get(sender);
    if (tombstones.size < deathsMin || lostMs === undefined) return;
    const isOfOutage = (slot: number): boolean =>
      roster.status(slot) === 'dead' && Math.abs(tombstones.get(slot)! - lostMs) <= 2 * this.#maxMs;
    const lost = [...tombstones.keys()].filter(isOfOutage);
    if (lost.length < deathsMin) return;
    coverageMark('outnumbered');
    for (const slot of lost) {
      tombstones.markPresumed(slot);
      broadcasts.delete(slot);
    }
    this.#hasGivenUp = true;
    this.#view.massFailure.merge.noteOwnReturn(env.now);
    this.#wakeGroup(env, from);
    const liveMin = roster.live + Math.min(lost.length, PINGS_MAX) / 2;
    this.#check = { seq: this.#view.nextSeq(), passes: 0, queue: [], messagesSeen: 0, liveMin };
    this.handleTimer(env);
  }

  /** Has the sender ping others of this group, so that they start their checks too. */
  #wakeGroup(env: MembershipEnv, sender: Peer): void {
    const { config, roster, selfSlot } = this.#view;
    for (const slot of roster.pickSome(2 * config.gossipFanout, env.random, selfSlot, -1)) {
      const [seq, target] = [this.#view.nextSeq(), roster.info(slot)!.peer];
      env.send(sender, { type: 'ping-request', seq, target, updates: [] });
    }
  }

  #endCheck(env: MembershipEnv, { liveMin, messagesSeen, queue }: Check): void {
    const { broadcasts, liveWithoutGuests, messagesReceived, tombstones } = this.#view;
    this.#check = undefined;
    // Silence proves nothing if this node is cut off again.
    if (queue.length > 0 && (liveWithoutGuests <= 1 || messagesReceived === messagesSeen)) return;
    this.#hasGivenUp = false;
    this.#checkedMs = env.now;
    tombstones.confirmPresumed();
    if (liveMin !== undefined) return this.#view.bursts?.noteBurst(env);
    for (const slot of queue) broadcasts.push(env, slot, this.#view.updateFor(slot, env.now)!);
  }

  /** The maximum suspicion timeout. */
  get #maxMs(): number {
    return this.#view.config.suspicionBeta * this.#view.suspicions.minMs;
  }

  get #isDue(): boolean {
    const [{ config }, maxMs] = [this.#view, this.#maxMs];
    // With such short-lived tombstones, the absence detector is about to clear the list anyway.
    return config.doubt && this.#silentMs >= maxMs && config.tombstoneMs > 2 * maxMs;
  }

  #giveUp(env: MembershipEnv): void {
    coverageMark('last-survivor');
    this.#hasGivenUp = true;
    const { roster, self, selfSlot, suspicions, tombstones } = this.#view;
    const accusers = [{ by: self.name, met: 'silence' }] as const;
    const source = { from: env.self, broadcast: false };
    const slots = [...roster.liveSlots()].filter((slot) => slot !== selfSlot);
    // Applications expect a suspicion before each failure.
    for (const slot of slots) {
      const suspect = { info: roster.info(slot)!, status: 'suspect', accusers, ageMs: 0 } as const;
      if (!suspicions.has(slot)) this.#view.applyUpdate(env, suspect, source);
    }
    for (const slot of slots) {
      this.#view.declareDead(env, suspicions.get(slot)!.update, source);
      tombstones.markPresumed(slot);
    }
  }
}

/** Fewer refutations are cheap, and no census has kept those deaths from the gossip. */
const DEATHS_MIN = 32;
/** Deaths for each member that is left. A larger group would send too many pings. */
const OUTNUMBERED = 8;
/** With 5% loss, one live member in a thousand misses them all, and then has to refute. */
const PASSES = 3;
/** Per gossip interval. Their acks fit in a small receive buffer. */
const PINGS_MAX = 256;
